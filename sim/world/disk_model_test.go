package world

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/env"
)

// fileModel is the specification of a file: its current content, and the bytes that each offset
// has had since the last sync. A power cut may leave any mixture of them.
type fileModel struct {
	content  []byte
	possible []map[byte]bool // by offset: bytes since the last sync
	minSize  int             // size since the last sync
	maxSize  int
}

func (p *fileModel) recordState() {
	p.minSize, p.maxSize = min(p.minSize, len(p.content)), max(p.maxSize, len(p.content))
	for len(p.possible) < len(p.content) {
		p.possible = append(p.possible, map[byte]bool{0: true})
	}
	for i := range p.possible {
		if i < len(p.content) {
			p.possible[i][p.content[i]] = true
		} else {
			p.possible[i][0] = true // truncated bytes are zero if the file grows again
		}
	}
}

func (p *fileModel) sync() {
	p.possible, p.minSize, p.maxSize = nil, len(p.content), len(p.content)
	for _, b := range p.content {
		p.possible = append(p.possible, map[byte]bool{b: true})
	}
}

func (p *fileModel) allows(left []byte) bool {
	if len(left) < p.minSize || len(left) > p.maxSize {
		return false
	}
	for i, b := range left {
		if !p.possible[i][b] {
			return false
		}
	}
	return true
}

func (p *fileModel) resize(size int) {
	for len(p.content) < size {
		p.content = append(p.content, 0)
	}
	p.content = p.content[:size]
}

// Compares a file with a byte slice through writes, truncations, syncs, crashes and power cuts.
func TestPowerCutLeavesAnEarlierStateOfAFile(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := NewDisk(rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0)), "/d")
		file := env.FileID(0)
		open := func() {
			file++
			if done := d.Do(&env.Disk{Kind: env.Open, File: file, Path: "/d/f", Flags: env.Create}); done.Err != nil {
				t.Fatal(done.Err)
			}
		}
		do := func(op env.Disk) {
			op.File = file
			if done := d.Do(&op); done.Err != nil {
				t.Fatal(done.Err)
			}
		}
		open()
		do(env.Disk{Kind: env.SyncDir, Path: "/d"})
		p := &fileModel{}
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				off, data := rapid.IntRange(0, 20).Draw(t, "off"), rapid.SliceOfN(rapid.Byte(), 1, 8).Draw(t, "data")
				do(env.Disk{Kind: env.Write, Off: int64(off), Data: data})
				p.resize(max(len(p.content), off+len(data)))
				copy(p.content[off:], data)
				p.recordState()
			},
			"truncate": func(t *rapid.T) {
				size := rapid.IntRange(0, 25).Draw(t, "size")
				do(env.Disk{Kind: env.Truncate, Off: int64(size)})
				p.resize(size)
				p.recordState()
			},
			"sync":  func(*rapid.T) { do(env.Disk{Kind: env.Sync}); p.sync() },
			"crash": func(*rapid.T) { d.Crash(); open() },
			"power cut": func(t *rapid.T) {
				d.PowerCut()
				left, ok := d.Cached("/d/f")
				if !ok || !p.allows(left) {
					t.Fatalf("left %x (%v) of %x", left, ok, p.content)
				}
				p.content = left
				p.sync()
				open()
			},
			"": func(t *rapid.T) {
				if got, _ := d.Cached("/d/f"); !bytes.Equal(got, p.content) {
					t.Fatalf("%x instead of %x", got, p.content)
				}
			},
		})
	})
}
