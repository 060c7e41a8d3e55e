package segment

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
)

// SummaryFile is the name of the file with the sizes and timestamps of a log's older segments. With it, a start needs
// only the names of their files.
//
//	int64 end | int32 leader epoch of the record before end | entry ... | uint32 checksum
//	entry: int64 base, size, largest timestamp or TimestampUnknown, its relative offset, timestamp of an empty batch
//
// The checksum is the CRC-32C of all before, XOR that of the topic id and the name of the directory. So it is wrong for
// the file of another partition.
//
// The file is only a cache. It is removed before one of its segments changes, and whenever the other files disagree
// with it. Retention leaves it as it is.
const SummaryFile = "segment-summaries"

const (
	summaryHeadSize  = 8 + 4
	summaryEntrySize = 5 * 8

	// summaryInterval is how many closed segments must be missing in the SummaryFile before it is written again.
	summaryInterval = 16
)

// ErrWrongSummary means that the SummaryFile is damaged, or that the other files disagree with it. Close then removes
// the file, and the log can be opened again. It wraps env.ErrNotExist, because the files that the log knows are not
// in its directory.
var ErrWrongSummary error = wrongSummaryError{}

type wrongSummaryError struct{}

func (wrongSummaryError) Error() string { return "the files differ from " + SummaryFile }
func (wrongSummaryError) Unwrap() error { return env.ErrNotExist }

// Summaries is the content of a SummaryFile. The zero value stands for a missing file.
type Summaries struct {
	End       int64 // of the last segment
	LastEpoch int32 // leader epoch of the record before End
	entries   []byte
	isDamaged bool // nothing else is set
}

// FirstOtherName returns a name that sorts after the files of these segments, and before those of all later ones.
func (x Summaries) FirstOtherName() string {
	if x.End == 0 {
		return ""
	}
	return FileName(x.End, "")
}

// ReadSummaries reads the SummaryFile. A missing, damaged or unreadable file is no error.
func (l *List) ReadSummaries(t *env.Task) (Summaries, error) {
	b, err := diskio.ReadFile(t, l.Path(SummaryFile))
	switch {
	case errors.Is(err, env.ErrNotExist):
		return Summaries{}, nil
	case errors.Is(err, env.ErrCancelled):
		return Summaries{}, err
	}
	return l.decodeSummaries(b), nil // if the disk has failed, the other files show that
}

func (l *List) summarySum(content []byte) uint32 {
	return diskio.Checksum(content) ^ diskio.Checksum(fmt.Append(nil, l.dir.TopicID, path.Base(l.dir.Dir)))
}

func (l *List) decodeSummaries(b []byte) Summaries {
	n := len(b) - 4
	if n < summaryHeadSize || (n-summaryHeadSize)%summaryEntrySize != 0 || l.summarySum(b[:n]) != be.Uint32(b[n:]) {
		return Summaries{isDamaged: true}
	}
	return Summaries{End: int64(be.Uint64(b)), LastEpoch: int32(be.Uint32(b[8:])), entries: b[summaryHeadSize:n]}
}

// RejectSummaries makes Close remove the SummaryFile, and returns ErrWrongSummary.
func (l *List) RejectSummaries() error {
	l.dir.hasWrongSummary = true
	return ErrWrongSummary
}

// ApplySummaries sets the sizes and timestamps of the loaded segments before x.End. It returns ErrWrongSummary unless
// they are those of the file. Only the oldest ones may be missing: the recovery point says whether that is a loss.
func (l *List) ApplySummaries(x Summaries) error {
	if x.isDamaged || x.End < 0 {
		return l.RejectSummaries()
	}
	l.summarizedEnd = x.End
	n := l.countUpTo(x.End - 1)
	if n == 0 {
		return nil
	}
	next := l.index(n)
	if next == nil || next.Base != x.End || n*summaryEntrySize > len(x.entries) {
		return l.RejectSummaries()
	}
	entries := x.entries[len(x.entries)-n*summaryEntrySize:]
	for i, s := range l.segments[:n] {
		if !s.applySummary(entries[i*summaryEntrySize:]) {
			return l.RejectSummaries()
		}
	}
	return nil
}

// applySummary reads an entry of the SummaryFile. It reports false for that of another segment.
func (s *Segment) applySummary(entry []byte) bool {
	field := func(i int) int64 { return int64(be.Uint64(entry[8*i:])) }
	s.Size, s.isSizeUnchecked = field(1), true
	if field(2) != TimestampUnknown {
		s.maxTimestamp.Timestamp, s.maxTimestamp.Offset, s.emptyTimestamp = field(2), field(3), field(4)
		s.maxTimestampKnown = true
	}
	return field(0) == s.Base && s.Size >= 0 // see IsHole
}

// appendSummary appends the segment's entry of the SummaryFile.
func (s *Segment) appendSummary(b []byte) []byte {
	for _, field := range [...]int64{s.Base, s.Size, s.MaxTimestamp(), s.maxTimestamp.Offset, s.emptyTimestamp} {
		b = be.AppendUint64(b, uint64(field))
	}
	return b
}

// SaveSummaries writes the SummaryFile, if enough segments were closed since the last time. It includes those that end
// before the recovery point, which no recovery changes. No segment may be replaced or truncated meanwhile. A full disk
// is no error.
func (l *List) SaveSummaries(t *env.Task, leaders *epochs.Cache) error {
	closed := l.countUpTo(l.dir.Point.Offset-1) - 1
	added := closed - l.countUpTo(l.summarizedEnd-1)
	if added < cmp.Or(t.Out().Knobs.SummaryInterval, summaryInterval) || l.hasDamage {
		return nil
	}
	l.summarizedEnd = l.segments[closed].Base
	b := make([]byte, 0, summaryHeadSize+closed*summaryEntrySize+4)
	b = be.AppendUint64(b, uint64(l.summarizedEnd))
	b = be.AppendUint32(b, uint32(leaders.EpochAt(l.summarizedEnd-1)))
	for _, s := range l.segments[:closed] {
		b = s.appendSummary(b)
	}
	err := diskio.WriteAndRename(t, l.Path(SummaryFile), be.AppendUint32(b, l.summarySum(b)))
	if errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}

// InvalidateSummaries is called before the records from an offset on are replaced or truncated. It durably removes the
// SummaryFile if that reaches the offset.
func (l *List) InvalidateSummaries(t *env.Task, from int64) error {
	if l.summarizedEnd == 0 || from > l.summarizedEnd {
		return nil
	}
	if err := diskio.Remove(t, l.dir.Dir, SummaryFile); err != nil {
		return err
	}
	l.summarizedEnd = 0
	return diskio.SyncDir(t, l.dir.Dir)
}

// HasUncheckedSizes reports whether the size of some segment is known only from the SummaryFile.
func (l *List) HasUncheckedSizes() bool {
	return slices.ContainsFunc(l.segments, func(s *Segment) bool { return s.isSizeUnchecked })
}

// CheckSizes compares the sizes from the SummaryFile with the files, one after the other. It returns ErrWrongSummary
// for the first that differs, and env.ErrNotExist for a missing file.
func (l *List) CheckSizes(t *env.Task) error {
	for _, s := range l.Snapshot() {
		isDue := func() bool { return s.isSizeUnchecked && !s.Removed && l.dir.StopErr == nil }
		if !isDue() {
			continue
		}
		size, err := diskio.FileSize(t, s.Path(LogSuffix))
		if !isDue() {
			continue
		}
		if err != nil {
			return fmt.Errorf("check segment %d: %w", s.Base, err)
		}
		if err := s.checkSize(size); err != nil {
			return err
		}
	}
	return nil
}

// checkSize returns ErrWrongSummary if the size from the SummaryFile is not that of the segment's file.
func (s *Segment) checkSize(fileSize int64) error {
	if s.isSizeUnchecked && s.Size != fileSize {
		s.dir.hasWrongSummary = true
		return fmt.Errorf("segment %d has %d bytes instead of %d: %w", s.Base, fileSize, s.Size, ErrWrongSummary)
	}
	s.isSizeUnchecked = false
	return nil
}
