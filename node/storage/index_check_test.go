package storage_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
)

// indexDamages are kinds of damage to the index files of sealed segments, by name. Each function
// gets the files' contents and the size of an entry.
var indexDamages = map[string]func(files [][]byte, entry int){
	"zeros":   func(files [][]byte, _ int) { forEachFile(files, func(b []byte) { clear(b) }) },
	"noise":   func(files [][]byte, _ int) { forEachFile(files, addNoise) },
	"shorter": func(files [][]byte, entry int) { cutTo(files, func(n int) int { return n / entry / 2 * entry }) },
	"empty":   func(files [][]byte, _ int) { cutTo(files, func(int) int { return 0 }) },
	"torn":    func(files [][]byte, _ int) { cutTo(files, func(n int) int { return n - 1 }) },
	"swapped": func(files [][]byte, _ int) { slices.Reverse(files) },
	"other timestamps": func(files [][]byte, entry int) {
		if entry == 12 {
			forEachFile(files, func(b []byte) {
				for at := 0; at < len(b); at += entry {
					binary.BigEndian.PutUint64(b[at:], binary.BigEndian.Uint64(b[at:])-1e9)
				}
			})
		}
	},
	"other offsets": func(files [][]byte, entry int) { // all but the last entry, which is always checked
		forEachFile(files, func(b []byte) {
			for at := 0; at+entry < len(b); at += entry {
				x := b[at+entry%8:]
				binary.BigEndian.PutUint32(x, binary.BigEndian.Uint32(x)+1)
			}
		})
	},
}

func forEachFile(files [][]byte, f func([]byte)) {
	for _, b := range files {
		f(b)
	}
}

// cutTo shortens each file to the size that a function returns for its length.
func cutTo(files [][]byte, size func(int) int) {
	for i, b := range files {
		files[i] = b[:max(size(len(b)), 0)]
	}
}

// addNoise replaces all bytes with random ones.
func addNoise(b []byte) {
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
}

// damageIndexes damages the index files of all segments except the last, and returns their number.
func (d *driver) damageIndexes(t *testing.T, damage func([][]byte, int)) int {
	t.Helper()
	count := 0
	for suffix, entry := range map[string]int{".index": 8, ".timeindex": 12} {
		names := slices.DeleteFunc(d.files(), func(p string) bool { return !strings.HasSuffix(p, suffix) })
		names = names[:len(names)-1]
		var files [][]byte
		for _, name := range names {
			b, _ := d.disk.Cached(dir + "/" + name)
			files = append(files, slices.Clone(b))
		}
		damage(files, entry)
		for i, name := range names {
			d.overwrite(t, name, files[i])
		}
		count += len(names)
	}
	return count
}

// Two rebuilds would write the same temporary file, and one would take the segment's files for missing.
func TestTwoReadersDoNotWriteAnIndexTogether(t *testing.T) {
	d := newPlainDriver(t, 3)
	d.config.SegmentBytes = 2000
	d.fill(t, 60)
	must(t, d.closeCleanly())
	d.runUntilIdle()
	d.crash()
	d.damageIndexes(t, func(files [][]byte, _ int) {
		for i := range files {
			files[i] = []byte("damaged")
		}
	})
	_, err := d.openOnce()
	must(t, err)
	writing, written := map[string]bool{}, 0
	d.onOperation = func(op *env.Disk) {
		switch {
		case op.Kind == env.Rename:
			written++
			delete(writing, op.Path)
		case op.Kind == env.Open && writing[op.Path]:
			t.Errorf("two tasks write %s", op.Path)
		case op.Kind == env.Open && strings.HasSuffix(op.Path, ".tmp"):
			writing[op.Path] = true
		}
	}
	for offset := range d.log.End() {
		d.tasks.Start(d.now, d.out, func(task *env.Task) error {
			if _, err := d.log.Reader().ReadSlow(task, offset, 1000, d.log.End(), true); err != nil {
				t.Error(err)
			}
			return nil
		}, nil)
	}
	d.runUntilIdle()
	if written == 0 {
		t.Error("no index was rebuilt")
	}
}

func TestDamagedIndexesOfClosedSegmentsAreRebuilt(t *testing.T) {
	for name, damage := range indexDamages {
		for seed := range uint64(2) {
			t.Run(fmt.Sprintf("%s %d", name, seed), func(t *testing.T) {
				d := newPlainDriver(t, seed)
				d.config.SegmentBytes, d.config.RetentionMs = 2000, 1e9
				d.fill(t, 60)
				must(t, d.closeCleanly())
				d.runUntilIdle()
				d.crash()
				if n := d.damageIndexes(t, damage); n < 6 {
					t.Fatalf("there are %d files", n)
				}
				must(t, d.reopen(true))
				d.logged = nil
				d.log.Retention().Retain(d.now, d.log.End(), d.out) // asks for the largest timestamps
				d.runUntilIdle()
				if d.log.Start() > 0 {
					t.Fatalf("retention has deleted records up to %d", d.log.Start())
				}
				for range 100 {
					must(t, d.checkTimeLookup())
					must(t, d.checkRead())
				}
				if len(d.logged) > 1 {
					t.Errorf("it was logged %d times: %v", len(d.logged), d.logged)
				}
				d.disk.Do(&env.Disk{Kind: env.SyncDir, Path: dir}) // or a power cut brings the old ones back
				must(t, d.closeCleanly())
				d.logged = nil
				for range 30 {
					must(t, d.checkTimeLookup())
				}
				if len(d.logged) > 0 {
					t.Errorf("the files were not replaced: %v", d.logged)
				}
			})
		}
	}
}
