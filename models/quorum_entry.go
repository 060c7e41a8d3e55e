package models

import "fmt"

// QuorumPosition identifies an entry among those of all metadata logs.
type QuorumPosition struct {
	Recovery uint32 // the random number of the recovery that has started the log; 0: none has
	Term     uint64
	Election uint32 // checksum of the first entry of the term; it differs between two logs that have the same term
	End      int64  // offset after the entry
}

// quorumEntry is an entry, and the log that ends with it. A new or a recovered log is a root. Below it the tree
// branches where a leader lacked uncommitted entries, or where most voters were restored from an older copy.
type quorumEntry struct {
	QuorumPosition
	index       uint64
	checksum    uint32
	parent      *quorumEntry      // nil: a root
	leadership  *quorumLeadership // nil: a root
	config      *quorumConfig     // the voters from here on
	usedConfig  *quorumConfig     // that its leader had applied when it appended the entry
	isCommitted bool
}

func (e *quorumEntry) String() string {
	if e == nil {
		return "an empty log"
	}
	return fmt.Sprintf("entry %d of term %d", e.index, e.Term)
}

// upTo returns the log without the entries after an index; nil if it begins later.
func (e *quorumEntry) upTo(index uint64) *quorumEntry {
	for e != nil && e.index > index {
		e = e.parent
	}
	return e
}

// contains reports whether the log has an entry.
func (e *quorumEntry) contains(o *quorumEntry) bool { return e.upTo(o.index) == o }

// commonWith returns the last entry that two logs have in common, or nil.
func (e *quorumEntry) commonWith(o *quorumEntry) *quorumEntry {
	for e != nil && o != nil && e != o {
		if e.index > o.index {
			e = e.parent
		} else {
			o = o.parent
		}
	}
	if e != o {
		return nil
	}
	return e
}

// lastCommitted returns the last committed entry of the log, or nil.
func (e *quorumEntry) lastCommitted() *quorumEntry {
	for e != nil && !e.isCommitted {
		e = e.parent
	}
	return e
}

// isNewerThan compares two logs as an election does. Either may be nil.
func (e *quorumEntry) isNewerThan(o *quorumEntry) bool {
	return e != nil && (o == nil || e.Term > o.Term || (e.Term == o.Term && e.index > o.index))
}
