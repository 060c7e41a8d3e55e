package host

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"odradek/node/env"
)

func lazy(f env.FileID, off int64, text string) env.Disk {
	op := write(f, off, text)
	op.Lazy = true
	return op
}

// newLazyFixture returns a disk with a file that contains "ab" and buffers lazy writes.
func newLazyFixture(t *testing.T) (*memoryFileSystem, *diskFixture, env.FileID) {
	m := newMemoryFileSystem("d")
	m.canReserve = true
	b := newDiskFixture(t, m, 2)
	f := b.open("d/f")
	expect(t, outcomes(b.run(lazy(f, 0, "ab"))), "ok")
	return m, b, f
}

// runOneByOne waits before each operation until no worker has work.
func (b *diskFixture) runOneByOne(ops ...env.Disk) string {
	var all []*env.DiskDone
	for _, op := range ops {
		for busy := true; busy; runtime.Gosched() {
			b.disk.mu.Lock()
			busy = b.disk.workers > b.disk.pools[0].waiting
			b.disk.mu.Unlock()
		}
		all = append(all, b.run(op)...)
	}
	return outcomes(all)
}

func writes(m *memoryFileSystem) (all []string) {
	for _, call := range m.history() {
		if strings.HasPrefix(call, "write") {
			all = append(all, call)
		}
	}
	return all
}

func TestLazyWritesAreOneCallWhenTheirFileIsUsed(t *testing.T) {
	for name, use := range map[string]func(*diskFixture, env.FileID) string{
		"read": func(b *diskFixture, f env.FileID) string { return string(b.run(read(f))[0].Data) },
		"sync": func(b *diskFixture, f env.FileID) string { return outcomes(b.run(syncOf(f))) },
		"cut": func(b *diskFixture, f env.FileID) string {
			return outcomes(b.run(env.Disk{Kind: env.Truncate, File: f, Off: 4}))
		},
		"close": func(b *diskFixture, f env.FileID) string {
			return outcomes(b.run(env.Disk{Kind: env.Close, File: f}))
		},
		"pass": func(b *diskFixture, _ env.FileID) string { b.disk.pools[0].lazyFiles.flushAll(); return "ok" },
		"write elsewhere": func(b *diskFixture, f env.FileID) string {
			return outcomes(b.run(lazy(f, 100, "z")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			m, b, f := newLazyFixture(t)
			expect(t, b.runOneByOne(lazy(f, 2, "cd"), lazy(f, 4, "ef"), lazy(f, 6, "gh")), "ok ok ok")
			expect(t, fmt.Sprint(len(writes(m))), "1")
			if got := use(b, f); got != "ok" && got != "abcdefgh" {
				t.Fatal(got)
			}
			expect(t, writes(m)[1], "write*1 d/f")
			got := string(m.files["d/f"].cached)
			if !strings.HasPrefix("abcdefgh", got[:min(len(got), 8)]) || len(got) < 4 {
				t.Fatalf("%q", got)
			}
		})
	}
}

func TestLargeWritesFollowTheBufferedOnes(t *testing.T) {
	m, b, f := newLazyFixture(t)
	much := strings.Repeat("x", lazyBufferBytes-1)
	expect(t, b.runOneByOne(lazy(f, 2, "cd"), lazy(f, 4, much), lazy(f, 4+int64(len(much)), "e")), "ok ok ok")
	expect(t, string(b.run(read(f))[0].Data), "abcd"+much+"e")
	expect(t, fmt.Sprint(len(writes(m))), "4")
}

func TestNothingIsWrittenLateForWhichNoBlocksAreReserved(t *testing.T) {
	m, b, f := newLazyFixture(t)
	m.mu.Lock()
	m.canReserve = false
	m.mu.Unlock()
	much := strings.Repeat("x", lazyBufferBytes)
	at := int64(2)
	for at < reserveChunkBytes { // up to here blocks are reserved
		expect(t, b.runOneByOne(lazy(f, at, much)), "ok")
		at += lazyBufferBytes
	}
	before := len(writes(m))
	expect(t, b.runOneByOne(lazy(f, at, "cd"), lazy(f, at+2, "ef")), "ok ok")
	expect(t, fmt.Sprint(len(writes(m))-before), "2")
}

func TestNoBlocksAreReservedBehindALargeWrite(t *testing.T) {
	m, b, f := newLazyFixture(t)
	much := strings.Repeat("x", reserveChunkBytes)
	expect(t, b.runOneByOne(lazy(f, 2, much), lazy(f, 2+reserveChunkBytes, much)), "ok ok")
	expect(t, fmt.Sprint(m.reservations), "1") // after the first, small write
}

func TestFilesThatLostCompletedWritesAcceptNoMore(t *testing.T) {
	m, b, f := newLazyFixture(t)
	expect(t, b.runOneByOne(lazy(f, 2, "cd")), "ok")
	failOnce(m, "write", syscall.ENOSPC)
	b.disk.pools[0].lazyFiles.flushAll()
	got := b.run(read(f), syncOf(f), reset(f), lazy(f, 4, "ef"), reset(f), syncOf(f))
	expect(t, outcomes(got), "ok io ok io ok io")
	expect(t, string(got[0].Data), "ab")
	if errors.Is(got[1].Err, env.ErrNoSpace) || !strings.Contains(got[1].Err.Error(), "reported as complete") {
		t.Error(got[1].Err)
	}
}

func TestBufferedWritesAreReadFromMemory(t *testing.T) {
	m, b, f := newLazyFixture(t)
	expect(t, b.runOneByOne(lazy(f, 2, "cd"), lazy(f, 4, "ef")), "ok ok")
	for _, want := range []struct {
		off    int64
		text   string
		writes int
	}{{2, "", 1}, {3, "de", 1}, {2, "cdef", 1}, {1, "bc", 2}, {2, "", 2}, {4, "ef", 2}} {
		got := b.run(env.Disk{Kind: env.Read, File: f, Off: want.off, Len: len(want.text)})[0]
		if string(got.Data) != want.text || len(writes(m)) != want.writes {
			t.Errorf("%q at %d after %d writes, want %q after %d",
				got.Data, want.off, len(writes(m)), want.text, want.writes)
		}
	}
}
