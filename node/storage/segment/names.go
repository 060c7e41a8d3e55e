package segment

import (
	"fmt"
	"path"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
)

// Suffixes of the files of a segment.
const (
	LogSuffix     = ".log"
	IndexSuffix   = ".index"
	TimeSuffix    = ".timeindex"
	AbortedSuffix = ".txnindex"
)

// Suffixes are those of the files that a segment may have. They must not be changed.
var Suffixes = []string{LogSuffix, IndexSuffix, TimeSuffix, AbortedSuffix}

// FileName returns the name of a segment's file: its base offset in 20 digits, and a suffix.
func FileName(base int64, suffix string) string { return fmt.Sprintf("%020d%s", base, suffix) }

// ParseFileName returns the offset in the name of a file with this suffix.
func ParseFileName(file, suffix string) (int64, bool) {
	digits, ok := strings.CutSuffix(file, suffix)
	if !ok || len(digits) != 20 {
		return 0, false
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	return n, err == nil && n >= 0
}

// Suffixes returns those of the segment's files, LogSuffix first.
func (s *Summary) Suffixes() []string {
	if s.HasAbortedFile {
		return Suffixes
	}
	return Suffixes[:len(Suffixes)-1]
}

// Path returns the path of the segment's file with a suffix.
func (s *Segment) Path(suffix string) string { return path.Join(s.dir.Dir, FileName(s.Base, suffix)) }

// FilesIn returns the names of the files of the segments that begin in a range.
func FilesIn(entries []env.Entry, offsets record.Range) (names []string) {
	for _, e := range entries {
		for _, suffix := range Suffixes {
			if base, ok := ParseFileName(e.Name, suffix); ok && offsets.From <= base && base < offsets.To {
				names = append(names, e.Name)
			}
		}
	}
	return names
}
