package meta

import (
	"cmp"
	"iter"
	"slices"
	"strings"
)

// PrefixLimit limits all topics together whose names begin with a prefix. It is also the record that replaces the
// limits of the prefix (type 20002, not in Kafka). 0 means no limit. Internal topics belong to no prefix.
type PrefixLimit struct {
	Prefix      string
	Partitions  int64
	StoredBytes int64 // of all replicas, and of the tiered records in the object store
}

const prefixLimitType = 20002

func (*PrefixLimit) recordType() recordType { return recordType{prefixLimitType, 0} }

func (l *PrefixLimit) fields(c *codec) {
	c.string(&l.Prefix)
	c.int64(&l.Partitions)
	c.int64(&l.StoredBytes)
	c.taggedFields()
}

// size returns the size of the record in a snapshot.
func (l PrefixLimit) size() int {
	if l.Partitions <= 0 && l.StoredBytes <= 0 {
		return 0
	}
	return recordBytes + len(l.Prefix)
}

// PrefixLimits are the limits of all prefixes that have one, sorted by prefix.
type PrefixLimits []PrefixLimit

// PrefixLimits returns the limits of the prefixes. They are valid until the next Replay.
func (im *Image) PrefixLimits() PrefixLimits { return im.prefixLimits }

// Get returns the limits of exactly this prefix.
func (all PrefixLimits) Get(prefix string) PrefixLimit {
	if at, found := all.find(prefix); found {
		return all[at]
	}
	return PrefixLimit{Prefix: prefix}
}

// Of returns all limits that apply to a topic, which need not exist.
func (all PrefixLimits) Of(topic string) (limits []PrefixLimit) {
	if len(all) == 0 || IsInternal(topic) {
		return nil
	}
	for end := range len(topic) {
		if at, found := all.find(topic[:end+1]); found {
			limits = append(limits, all[at])
		}
	}
	return limits
}

func (all PrefixLimits) find(prefix string) (at int, found bool) {
	return slices.BinarySearchFunc(all, prefix, func(l PrefixLimit, prefix string) int {
		return cmp.Compare(l.Prefix, prefix)
	})
}

// with returns the limits after a record. It changes them in place.
func (all PrefixLimits) with(l *PrefixLimit) PrefixLimits {
	at, found := all.find(l.Prefix)
	if found {
		all = slices.Delete(all, at, at+1)
	}
	if l.size() > 0 {
		all = slices.Insert(all, at, *l)
	}
	return all
}

func (all PrefixLimits) records(yield func(Record) bool) bool {
	for _, l := range all {
		if !yield(&l) {
			return false
		}
	}
	return true
}

// TopicsWithPrefix iterates by name over the topics of a prefix. Do not call Replay during the iteration.
func (im *Image) TopicsWithPrefix(prefix string) iter.Seq[*Topic] {
	return func(yield func(*Topic) bool) {
		for t := range im.TopicsFrom(prefix) {
			if !strings.HasPrefix(t.Name, prefix) || (!IsInternal(t.Name) && !yield(t)) {
				return
			}
		}
	}
}

// PartitionsWithPrefix returns the number of partitions in the topics of a prefix.
func (im *Image) PartitionsWithPrefix(prefix string) (count int64) {
	for t := range im.TopicsWithPrefix(prefix) {
		count += int64(len(t.Partitions))
	}
	return count
}
