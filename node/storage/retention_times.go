package storage

import (
	"encoding/binary"
	"errors"
	"sort"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// appendTimes knows by when the records of a log were appended. Retention needs that for a segment without timestamps,
// and in a tiered log for one with a timestamp in the future. Kafka uses the modification time of the file, which a
// wrong clock can put into the past.
//
// Retention adds an entry when it finds such records, so other logs have no segment.AppendTimesFile. A lost entry only
// delays a deletion. The file has:
//
//	entry ... | uint32 CRC-32C of the entries, XOR that of the topic id
//	entry: int64 end | int32 leader epoch of the record before end | int64 time
type appendTimes struct {
	opts     *Options
	segments *segment.List
	offsets  *offsets
	state    *derivedState

	isLoaded bool
	entries  []appendTime // their ends ascend
}

// appendTime says that the log had the records before an offset at a time, in ms. After a truncation other records
// have another epoch.
type appendTime struct {
	End   int64
	Epoch int32
	Time  int64
}

// find returns the earliest entry that covers the records before an offset.
func (a *appendTimes) find(end int64) (_ appendTime, found bool) {
	i := sort.Search(len(a.entries), func(i int) bool { return a.entries[i].End >= end })
	if i == len(a.entries) {
		return appendTime{}, false
	}
	e := a.entries[i]
	isDeleted := e.End <= a.segments.Start // the log has forgotten their epochs
	return e, isDeleted || (e.End <= a.offsets.end && a.state.epochs.EpochAt(e.End-1) == e.Epoch)
}

// timeOf returns the time in ms from which retention counts the age of a segment. It is negative if there is none yet.
func (a *appendTimes) timeOf(s *segment.Segment) int64 {
	latest := s.LatestTimestamp()
	e, found := a.find(s.End)
	if found && (hasNoTimestamp(s) || (a.opts.Config.IsTiered && e.Time < latest)) {
		return e.Time
	}
	return latest
}

func hasNoTimestamp(s *segment.Segment) bool {
	return s.LatestTimestamp() < 0 && s.LatestTimestamp() != segment.TimestampUnknown
}

// isNeededFor reports whether the timestamps of a segment do not tell its age at a time in ms.
func (a *appendTimes) isNeededFor(s *segment.Segment, now int64) bool {
	c := a.opts.Config
	return c.RetentionMs >= 0 && s.End > s.Base && (hasNoTimestamp(s) || (c.IsTiered && s.LatestTimestamp() > now))
}

// isMissing reports whether durable records need an entry and have none.
func (a *appendTimes) isMissing(now int64) bool {
	for s := range a.segments.All() {
		end := min(s.End, a.offsets.durable)
		if end <= s.Base || !a.isNeededFor(s, now) {
			continue
		}
		if _, found := a.find(end); !found {
			return true
		}
	}
	return false
}

// load reads the file once. A missing or damaged one has no entries.
func (a *appendTimes) load(t *env.Task) error {
	if a.isLoaded {
		return nil
	}
	b, err := diskio.ReadFile(t, a.segments.Path(segment.AppendTimesFile))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return err
	}
	a.isLoaded = true
	n := len(b) - 4
	if n < 0 || a.checksum(b[:n]) != binary.BigEndian.Uint32(b[n:]) {
		return nil
	}
	a.entries = make([]appendTime, n/binary.Size(appendTime{}))
	_, err = binary.Decode(b, binary.BigEndian, a.entries)
	return err
}

func (a *appendTimes) checksum(b []byte) uint32 {
	return diskio.Checksum(b) ^ diskio.Checksum(a.opts.TopicID[:])
}

// add adds an entry for all durable records, and writes the file. It keeps the entries for the first and for the last
// record of each segment. A full disk is no error: retention may have to free it.
func (a *appendTimes) add(t *env.Task) error {
	var kept []appendTime
	keep := func(e appendTime, isValid bool) {
		if isValid && (len(kept) == 0 || kept[len(kept)-1].End < e.End) {
			kept = append(kept, e)
		}
	}
	for s := range a.segments.All() {
		keep(a.find(s.Base + 1))
		keep(a.find(s.End))
	}
	end := a.offsets.durable
	keep(appendTime{end, a.state.epochs.EpochAt(end - 1), t.Now().Wall}, true)
	a.entries = kept
	b, err := binary.Append(nil, binary.BigEndian, kept)
	if err != nil {
		return err
	}
	b = binary.BigEndian.AppendUint32(b, a.checksum(b))
	err = diskio.WriteAndRename(t, a.segments.Path(segment.AppendTimesFile), b)
	if errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}
