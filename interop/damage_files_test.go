//go:build interop

package interop

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

// damageTargets are groups of files to damage together, as patterns below the data directory.
// Files of the metadata quorum are excluded: see quorumTargets.
var damageTargets = []struct{ name, pattern string }{
	{"all segments", "*-?/*.log"}, {"segments of a partition", "kept-1/*.log"}, {"idle segments", "idle-?/*.log"},
	{"indexes", "*-?/*index"}, {"journal", "odradek-journal-*"}, {"manifest", "odradek-manifest"},
	{"recovery points", "*-?/recovery-point"}, {"epochs", "*-?/leader-epoch-checkpoint"},
	{"topic ids", "*-?/partition.metadata"}, {"snapshots", "*-?/*.snapshot"}, {"a partition", "kept-2"},
	{"an idle partition", "idle-1"}, {"all partitions", "*-?"},
	{"the log directory", "*"},
}

// isQuorumFile reports whether a file or directory belongs to the metadata quorum.
func isQuorumFile(name string) bool {
	return name == "meta.properties" || name == ".lock" || strings.HasPrefix(name, "__cluster_metadata-0")
}

// damage damages some files of a node in a random way.
func (d *damager) damage(rng *rand.Rand, i int) {
	s := d.c.nodes[i]
	target := damageTargets[rng.IntN(len(damageTargets))]
	found := s.files(target.pattern)
	for len(found) == 0 { // for instance, there is no journal after a clean shutdown
		target = damageTargets[rng.IntN(len(damageTargets))]
		found = s.files(target.pattern)
	}
	part := "all"
	if n := len(found); n > 1 && target.pattern != "*" {
		switch rng.IntN(4) {
		case 0:
			part, found = "the first", found[:1]
		case 1:
			part, found = "half", found[:n/2]
		case 2:
			part, found = "one", found[rng.IntN(n):][:1]
		}
	}
	methods := []string{"delete", "truncate", "empty", "rename", "restore"}
	if target.name == "indexes" {
		methods = append(methods, "noise", "zeros")
	}
	how, old := methods[rng.IntN(len(methods))], d.backups[i]
	d.description += fmt.Sprintf(" node %d: %s %s of %s (%d);", s.id, how, part, target.name, len(found))
	if old == "" || rng.IntN(3) == 0 { // the backup for later rounds
		d.backups[i] = filepath.Join(s.t.TempDir(), "backup")
		must(s.t, copyAll(s.data, d.backups[i]))
	}
	for _, path := range found {
		must(s.t, damagePath(rng, how, path, old+strings.TrimPrefix(path, s.data)))
	}
}

// files returns the files that match the pattern and may be damaged.
func (s *server) files(pattern string) []string {
	found, err := filepath.Glob(filepath.Join(s.data, pattern))
	must(s.t, err)
	return slices.DeleteFunc(found, func(path string) bool {
		return isQuorumFile(strings.TrimPrefix(path, s.data+"/")) || strings.HasSuffix(path, ".old")
	})
}

// damagePath damages a file, or all files below a directory. old is the path of an older copy,
// for "restore".
func damagePath(rng *rand.Rand, how, path, old string) error {
	switch how {
	case "delete":
		return os.RemoveAll(path)
	case "rename":
		return ignoreNotExist(os.Rename(path, fmt.Sprintf("%s.%x.old", path, rng.Uint32())))
	case "restore":
		return errors.Join(os.RemoveAll(path), copyAll(old, path))
	}
	return eachFile(path, func(file string, size int64) error {
		switch how {
		case "empty":
			size = 0
		case "truncate":
			size = rng.Int64N(size + 1)
		default:
			b := make([]byte, size)
			for i := range b {
				if how == "noise" {
					b[i] = byte(rng.Uint32())
				}
			}
			return os.WriteFile(file, b, 0o644)
		}
		return os.Truncate(file, size)
	})
}

// eachFile calls visit for the file at path, or for all files below it. Files that a running node
// deletes meanwhile are skipped.
func eachFile(path string, visit func(file string, size int64) error) error {
	return ignoreNotExist(filepath.WalkDir(path, func(file string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return ignoreNotExist(err)
		}
		info, err := e.Info()
		if err == nil {
			err = visit(file, info.Size())
		}
		return ignoreNotExist(err)
	}))
}

func ignoreNotExist(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// copyAll copies a file, or all files below a directory.
func copyAll(from, to string) error {
	return eachFile(from, func(file string, _ int64) error {
		name := strings.TrimPrefix(file, from)
		b, err := os.ReadFile(file)
		if err == nil {
			err = os.MkdirAll(filepath.Dir(to+name), 0o755)
		}
		if err == nil {
			err = os.WriteFile(to+name, b, 0o644)
		}
		return err
	})
}

// checkStored reads the files of a partition directly, and returns an error if they lack one of
// the values.
func (s *server) checkStored(partition string, want []uint64) error {
	files, err := filepath.Glob(filepath.Join(s.data, partition, "*.log"))
	must(s.t, err)
	found := make([]bool, len(want))
	for _, file := range files {
		b, err := os.ReadFile(file)
		if ignoreNotExist(err) != nil {
			return err
		}
		for batch, err := range record.Batches(b) {
			if err != nil || record.Check(batch) != nil {
				break // the rest is missing, or is being written
			}
			for r, err := range wholebatch.Records(batch, nil, 0) {
				if err != nil {
					return fmt.Errorf("%s: %w", file, err)
				}
				if r.Offset >= int64(len(want)) || want[r.Offset] == noAckedValue {
					continue
				}
				if parseValue(s.t, r.Value) != want[r.Offset] {
					return fmt.Errorf("%s has another record at offset %d than the one acknowledged", file, r.Offset)
				}
				found[r.Offset] = true
			}
		}
	}
	missing, first := 0, 0
	for offset, value := range slices.Backward(want) {
		if value != noAckedValue && !found[offset] {
			missing, first = missing+1, offset
		}
	}
	if missing > 0 {
		return fmt.Errorf("%s lacks %d of %d records, the first at offset %d", partition, missing, len(want), first)
	}
	return nil
}
