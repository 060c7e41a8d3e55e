package scenario_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/world"
)

// An operator has copied a partition into another log directory. The node must start and use
// the copy in the directory that the metadata names, in whichever order it finds the two.
func TestNodesStartWithAPartitionInTwoLogDirectories(t *testing.T) {
	homes := map[string]bool{}
	for seed := range uint64(4) {
		c := newSeededRackCluster(t, seed, config.Setting{Key: "log.dirs", Value: "/data,/more"})
		c.create()
		c.produce("kept")
		c.runFor(time.Second)
		n := c.w.Nodes()[(c.leader+1)%3]
		n.Kill()
		before := partitionDirs(n)
		homes[before[0]] = true
		for _, path := range n.Disk().Paths() {
			if name, is := strings.CutPrefix(path, before[0]+"/"); is {
				other := map[string]string{"data/t-0": "/more/t-0/", "more/t-0": "/data/t-0/"}[before[0]]
				copyFile(n.Disk(), path, other+name)
			}
		}
		n.Start()
		if !c.w.Run(c.w.Now()+20*time.Second, 10_000_000, n.Up) {
			t.Fatal("it does not start")
		}
		c.runFor(5 * time.Second)
		if after := partitionDirs(n); !slices.Equal(after, before) {
			t.Errorf("its partition was in %v, and is in %v", before, after)
		}
		c.produce("more")
	}
	if len(homes) != 2 {
		t.Errorf("all partitions were in %v", homes)
	}
}

// partitionDirs returns the directories that contain files of the partition.
func partitionDirs(n *world.Node) (dirs []string) {
	for _, path := range n.Disk().Paths() {
		if dir := path[:max(strings.LastIndexByte(path, '/'), 0)]; strings.HasSuffix(dir, "/t-0") {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

func copyFile(d *world.Disk, from, to string) {
	const file = 1 << 40 // no process has it open
	data, _ := d.Cached(from)
	dir := to[:strings.LastIndexByte(to, '/')]
	for _, op := range []env.Disk{{Kind: env.Mkdir, Path: dir}, {Kind: env.Open, Path: to, Flags: env.Create},
		{Kind: env.Write, Data: slices.Clone(data)}, {Kind: env.Close}} {
		op.File = file
		d.Do(&op)
	}
}
