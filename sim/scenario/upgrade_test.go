package scenario_test

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/record"
	"odradek/node/storage/manifest"
	"odradek/sim/world"
)

// unfinalized makes a cluster start below meta.TestLevel, which its nodes support.
var unfinalized = config.Setting{Key: "odradek.initial.version", Value: "1"}

// stopNode shuts a node down, and waits for that.
func (c *rackCluster) stopNode(n *world.Node) {
	n.Stop()
	eventually(c.t, c.w, time.Minute, 10*time.Millisecond, "the node stops", n.Down)
}

// finalize asks node 1 to finalize meta.TestLevel.
func (c *rackCluster) finalize() *kmsg.UpdateFeaturesResponse {
	req := &kmsg.UpdateFeaturesRequest{Version: 2, TimeoutMillis: 5000}
	req.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{
		{Feature: meta.LevelFeature, MaxVersionLevel: int16(meta.TestLevel), UpgradeType: 1},
	}
	return c.request(0, req).(*kmsg.UpdateFeaturesResponse)
}

// editFile replaces the first occurrence of a text in a file.
func editFile(t *testing.T, d *world.Disk, file, old, replacement string) {
	content, _ := d.Cached(file)
	if !bytes.Contains(content, []byte(old)) {
		t.Fatalf("%s lacks %q", file, old)
	}
	d.WriteFile(file, bytes.Replace(content, []byte(old), []byte(replacement), 1))
}

// appendRecord appends a batch with one record to a file of the metadata log.
func appendRecord(t *testing.T, d *world.Disk, file string, value []byte) {
	b := record.NewBuilder(nil)
	b.Append(record.Record{Value: value})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	content, _ := d.Cached(file)
	d.WriteFile(file, slices.Concat(content, batch))
}

func TestANodeThatMeetsANewerFormatSaysSoAndChangesNothing(t *testing.T) {
	type change = func(t *testing.T, d *world.Disk, file string)
	edit := func(old, replacement string) change {
		return func(t *testing.T, d *world.Disk, file string) { editFile(t, d, file, old, replacement) }
	}
	add := func(value []byte) change {
		return func(t *testing.T, d *world.Disk, file string) { appendRecord(t, d, file, value) }
	}
	for _, k := range []struct {
		file    string
		change  change
		message string
	}{
		{"meta.properties", edit("odradek.version=1", "odradek.version=9"), "has the finalized level 9"},
		{"meta.properties", edit("version=1", "version=2"), "has format version 2"},
		{logdir.MetaPropertiesCopyFile, edit("version=1", "version=2"), "has format version 2"},
		{manifest.FileName, edit("ODRMNFT2", "ODRMNFT3"), "has format version 3"},
		{manifest.FileName, func(_ *testing.T, d *world.Disk, file string) {
			content, _ := d.Cached(file)
			entry := []byte{99, 0, 0}
			sum := crc32.Checksum(entry, crc32.MakeTable(crc32.Castagnoli))
			d.WriteFile(file, slices.Concat(content, binary.BigEndian.AppendUint32([]byte{0, 0, 0, 3}, sum), entry))
		}, "an entry of an unknown kind"},
		{"odradek-journal-0.wal", func(_ *testing.T, d *world.Disk, file string) {
			d.WriteFile(file, []byte("ODRJRNL2"))
		}, "has format version 2"},
		{"__cluster_metadata-0/quorum-state", edit(`"data_version":1`, `"data_version":2`), "has format version 2"},
		{"__cluster_metadata-0/" + quorum.StateCopyFile, edit(`"data_version":1`, `"data_version":2`),
			"has format version 2"},
		{"__cluster_metadata-0/00000000000000000000.log", add([]byte{1, 99, 0, 0}), "a record of type 99"},
		{"__cluster_metadata-0/00000000000000000000-0000000000.checkpoint", add(meta.Encode(nil, meta.LevelRecord(9))),
			"the finalized level 9"},
	} {
		t.Run(k.file, func(t *testing.T) {
			c := newRackCluster(t)
			c.create()
			c.produce("a")
			n, reason := c.w.Nodes()[1], ""
			c.stopNode(n)
			k.change(t, n.Disk(), path.Join(world.DataDir, k.file))
			before := n.Disk().Summary()
			n.OnStopped = func(err error) { reason = err.Error() }
			n.Start()
			c.runFor(5 * time.Second)
			if !strings.Contains(reason, "too old") || !strings.Contains(reason, k.message) {
				t.Errorf("the node has stopped with %q", reason)
			}
			if after := n.Disk().Summary(); after != before {
				t.Errorf("files have changed:\n%s\n%s", before, after)
			}
		})
	}
}

func TestANewerFileOfAPartitionIsFoundWhenItIsOpened(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.produce("a")
	n, lines := c.w.Nodes()[1], &logCounter{}
	c.stopNode(n)
	n.Disk().WriteFile(world.DataDir+"/t-0/cleaner-checkpoint.v2", nil)
	c.w.LogTo(lines)
	c.findLeader()
	c.produce("b") // a log that is complete is not opened
	n.Start()
	eventually(t, c.w, time.Minute, time.Second, "the file is reported", func() bool {
		return lines.count("cleaner-checkpoint.v2 has format version 2, written by a newer version") > 0
	})
}

func TestAnUpgradeIsNotFinalizedWhileAVoterIsStopped(t *testing.T) {
	c := newRackCluster(t, unfinalized)
	c.create()
	n := c.w.Nodes()[2]
	c.stopNode(n)
	c.runFor(10 * time.Second)
	resp := c.finalize()
	if resp.ErrorCode != kerr.InvalidUpdateVersion.Code || !strings.Contains(*resp.ErrorMessage, "node 3 is a voter") {
		t.Fatalf("%+v", resp)
	}
	n.Start()
	c.runFor(5 * time.Second)
	resp = c.finalize()
	if resp.ErrorCode != 0 {
		t.Fatal(*resp.ErrorMessage)
	}
	c.runFor(time.Second)
	for _, n := range c.w.Nodes() {
		text, _ := n.Disk().Durable(path.Join(world.DataDir, logdir.MetaPropertiesFile))
		if p, err := logdir.ParseMetaProperties(text); err != nil || meta.Level(p.Level) != meta.TestLevel {
			t.Errorf("node %d has %q: %v", n.Index()+1, text, err)
		}
	}
}
