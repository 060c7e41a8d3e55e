package world

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"odradek/faults"
	"odradek/node/env"
)

// diskWithPartition returns a disk with a partition of two segments and the other files of a
// broker.
func diskWithPartition(t *testing.T) *Disk {
	d := NewDisk(rand.New(rand.NewPCG(1, 1)), DataDir)
	for i, path := range []string{"/data/meta.properties", "/data/odradek-journal-1", "/data/odradek-manifest",
		"/data/a-0/0.log", "/data/a-0/0.index", "/data/a-0/7.log", "/data/a-0/7.snapshot",
		"/data/a-0/leader-epoch-checkpoint", "/data/a-0/recovery-point", "/data/__cluster_metadata-0/0.log",
		"/data/__cluster_metadata-0/quorum-state"} {
		d.tree.mkdir(parentDir(path))
		id := env.FileID(i + 1)
		for _, op := range []env.Disk{
			{Kind: env.Open, Path: path, Flags: env.Create}, {Kind: env.Write, Data: []byte("content")},
			{Kind: env.Sync},
		} {
			op.File = id
			if d.Do(&op).Err != nil {
				t.Fatal(path, op.Kind)
			}
		}
	}
	d.syncTree()
	return d
}

func applyDamage(t *testing.T, d *Disk, copy *inode, description string) {
	t.Helper()
	f, err := faults.ParseFault("at 9s node 0 damage " + description)
	if err != nil {
		t.Fatal(err)
	}
	d.damage(f, copy)
}

func TestEachActionDamagesTheFileThatItsNumberMeans(t *testing.T) {
	d := diskWithPartition(t)
	copy := d.backup()
	sizes := func(path string) int {
		data, there := d.Cached(path)
		if !there {
			return -1
		}
		return len(data)
	}
	for _, step := range []struct {
		damage, path string
		size         int
	}{
		{"delete segment 1", "/data/a-0/7.log", -1}, {"truncate segment 3", "/data/a-0/0.log", 3},
		{"empty segment 4", "/data/a-0/0.log", 0}, {"rename index 0", "/data/a-0/0.index.bak", 7},
		{"restore segment 1 1s", "/data/a-0/7.log", 7}, {"delete segments 1", "/data/a-0/7.log", -1},
		{"delete journal 5", "/data/odradek-journal-1", -1}, {"empty manifest 0", "/data/odradek-manifest", 0},
		{"empty quorum-state 0", "/data/__cluster_metadata-0/quorum-state", 0},
		{"restore partition 0 1s", "/data/a-0/0.log", 7}, {"delete log-dir 0", "/data/meta.properties", -1},
		{"restore log-dir 0 1s", "/data/a-0/7.snapshot", 7},
	} {
		applyDamage(t, d, copy, step.damage)
		if sizes(step.path) != step.size {
			t.Errorf("%s: %s has %d bytes, not %d", step.damage, step.path, sizes(step.path), step.size)
		}
	}
}

func TestAProcessGoesOnWithAFileThatWasDeleted(t *testing.T) {
	d := diskWithPartition(t)
	applyDamage(t, d, nil, "delete partition 0")
	if done := d.Do(&env.Disk{Kind: env.Read, File: 4, Len: 100}); string(done.Data) != "content" || done.Err != nil {
		t.Errorf("%q, %v", done.Data, done.Err)
	}
	if paths := d.Paths(); slices.ContainsFunc(paths, func(p string) bool { return strings.Contains(p, "/a-0") }) {
		t.Error(paths)
	}
}

func TestADiskHasTheLimitsOfARealOne(t *testing.T) {
	d := NewDisk(rand.New(rand.NewPCG(1, 1)), DataDir)
	open := func(id env.FileID, name string) error {
		return d.Do(&env.Disk{Kind: env.Open, File: id, Path: "/data/" + name, Flags: env.Create}).Err
	}
	if err := open(1, strings.Repeat("n", 255)); err != nil {
		t.Error(err)
	}
	if err := open(2, strings.Repeat("n", 256)); !errors.Is(err, errNameTooLong) {
		t.Error(err)
	}
	err := d.Do(&env.Disk{Kind: env.Rename, Path: "/data/x", To: strings.Repeat("/name", 820)}).Err
	if !errors.Is(err, errNameTooLong) {
		t.Error(err)
	}
	d.SetLimits(Limits{Open: 2, Space: 10})
	if err := open(2, "b"); err != nil {
		t.Error(err)
	}
	if !d.lacksDescriptor(&env.Disk{Kind: env.Open}) {
		t.Error("a third file may be opened")
	}
	if err := d.Do(&env.Disk{Kind: env.Write, File: 2, Data: make([]byte, 11)}).Err; !errors.Is(err, env.ErrNoSpace) {
		t.Error(err)
	}
}
