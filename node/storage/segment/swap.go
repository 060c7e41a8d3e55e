package segment

import (
	"path"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
)

// swapSuffix ends the name of a cleaned segment while it replaces others. That takes three steps, with a sync of the
// directory after each:
//
//	<base>.log.cleaned.tmp -> <base>-<end>.swap     from here on, recovery completes the swap
//	all files of the segments in [base, end) are removed
//	<base>-<end>.swap -> <base>.log, and the new indexes get their names
//
// Indexes that a crash leaves without their names are derived from the records again.
const swapSuffix = ".swap"

// SwapName returns the name of the file that replaces the segments in a range.
func SwapName(r record.Range) string { return FileName(r.From, "-") + FileName(r.To, swapSuffix) }

// ParseSwapName returns the offsets of a file that replaces all segments that begin in this range. It
// reports false for other files.
func ParseSwapName(name string) (record.Range, bool) {
	if !strings.HasSuffix(name, swapSuffix) {
		return record.Range{}, false
	}
	left, right, _ := strings.Cut(name, "-")
	from, hasFrom := ParseFileName(left, "")
	to, hasTo := ParseFileName(right, swapSuffix)
	return record.Range{From: from, To: to}, hasFrom && hasTo && from < to
}

// SwapOps returns the operations by which a swap file replaces the old files of a directory. A sync of the directory
// has to follow.
func SwapOps(dir string, offsets record.Range, old []string) (ops []env.Disk) {
	sync := env.Disk{Kind: env.SyncDir, Path: dir}
	ops = append(ops, sync)
	for _, name := range old {
		ops = append(ops, env.Disk{Kind: env.Remove, Path: path.Join(dir, name)})
	}
	from, to := path.Join(dir, SwapName(offsets)), path.Join(dir, FileName(offsets.From, LogSuffix))
	return append(ops, sync, env.Disk{Kind: env.Rename, Path: from, To: to})
}
