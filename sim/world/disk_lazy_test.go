package world

import (
	"testing"

	"odradek/node/env"
)

func TestOnlyTheWriterSeesLazyWritesUntilItFlushesThem(t *testing.T) {
	for _, x := range []struct {
		name    string
		op      env.Disk
		flushes bool
	}{
		{"a read of the lazy bytes", env.Disk{Kind: env.Read, File: 1, Off: 3, Len: 4}, false},
		{"a read that begins before them", env.Disk{Kind: env.Read, File: 1, Off: 2, Len: 4}, true},
		{"a read beyond the end", env.Disk{Kind: env.Read, File: 1, Off: 7, Len: 1}, true},
		{"a sync", env.Disk{Kind: env.Sync, File: 1}, true},
		{"a close", env.Disk{Kind: env.Close, File: 1}, true},
		{"a read of another handle", env.Disk{Kind: env.Read, File: 2, Len: 9}, false},
		{"a sync of another handle", env.Disk{Kind: env.Sync, File: 2}, false},
		{"a close of another handle", env.Disk{Kind: env.Close, File: 2}, false},
	} {
		b := newTestDisk(t, 1)
		b.mustDo(env.Disk{Kind: env.SyncDir, Path: "/d"})
		b.mustDo(env.Disk{Kind: env.Open, File: 2, Path: "/d/f"})
		b.write(0, "old")
		b.mustDo(env.Disk{Kind: env.Write, File: 1, Off: 3, Data: []byte("lazy"), Lazy: true})
		b.mustDo(x.op)

		want := "old"
		if x.flushes {
			want = "oldlazy"
		}
		opened := b.mustDo(env.Disk{Kind: env.Open, File: 3, Path: "/d/f"}).Size
		listed := b.mustDo(env.Disk{Kind: env.List, Path: "/d"}).Entries[0].Size
		read := b.mustDo(env.Disk{Kind: env.Read, File: 3, Len: 9}).Data
		if string(read) != want || opened != int64(len(want)) || listed != opened {
			t.Errorf("after %s others read %q, and see the sizes %d and %d", x.name, read, opened, listed)
		}
		if durable, _ := b.Durable("/d/f"); x.op.Kind == env.Sync && string(durable) != want {
			t.Errorf("after %s %q is durable", x.name, durable)
		}
	}
}
