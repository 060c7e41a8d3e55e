package scenario_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/world"
)

func (c *accidentCluster) deleteFiles(n *world.Node, patterns string) {
	for _, file := range (accidentRow{patterns: patterns}).paths(n) {
		n.Disk().RemoveAll(file)
	}
}

func TestTheLongestLogIsElected(t *testing.T) {
	if wrong := deleteAllManifests(t); wrong != "" {
		t.Error(wrong)
	}
}

// From the default seeds 443 and 844: each log was closed again before the heartbeat that should report its end.
func TestTheLongestLogIsElectedIfIdleLogsAreClosedAtOnce(t *testing.T) {
	c := newAccidentCluster(t, 1, config.Setting{Key: "log.max.idle.ms", Value: "20"})
	empty := kmsg.CreateTopicsRequestTopic{Topic: "without-records", NumPartitions: 1, ReplicationFactor: 3}
	c.send(0,
		&kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 10_000, Topics: []kmsg.CreateTopicsRequestTopic{empty}})
	c.runFor(time.Second)
	if wrong := c.restartWithoutManifests(); wrong != "" {
		t.Error(wrong)
	}
	if count, first := c.w.NewestImage().PartitionsWithoutEligibleReplica(); count > 0 {
		t.Errorf("%s stays offline", first)
	}
}

func deleteAllManifests(t *testing.T) (wrong string) {
	return newAccidentCluster(t, 1).restartWithoutManifests()
}

func (c *accidentCluster) restartWithoutManifests() (wrong string) {
	c.end("stopped")
	for _, n := range c.w.Nodes() {
		c.deleteFiles(n, "odradek-manifest")
	}
	return c.restartAndCheck(c.acknowledged, electLeaders)
}

func TestAMetadataLogIsNotSetAsideWhileItMayBeTheLastCopy(t *testing.T) {
	if wrong := damageAllMetadataLogs(t); wrong != "" {
		t.Error(wrong)
	}
}

func damageAllMetadataLogs(t *testing.T) (wrong string) {
	c := newAccidentCluster(t, 1)
	c.end("stopped")
	for _, n := range c.w.Nodes() {
		c.deleteFiles(n, "__cluster_metadata-0/*.checkpoint")
	}
	c.startAll()
	c.runFor(time.Minute)
	for _, n := range c.w.Nodes() {
		if len(accidentRow{patterns: "odradek-damaged-metadata*"}.paths(n)) > 0 || c.advice != env.RecoverCluster {
			return "the log must stay where it is, and the operator must be told to recover the cluster"
		}
	}
	return ""
}

func TestEveryDamagedMetadataLogIsKept(t *testing.T) {
	c := newAccidentCluster(t, 1)
	n := c.w.Nodes()[2]
	for range 3 {
		n.Kill()
		c.deleteFiles(n, "__cluster_metadata-0/*.checkpoint")
		n.Start()
		c.runFor(15 * time.Second)
	}
	if kept := (accidentRow{patterns: "odradek-damaged-metadata*/*.log"}).paths(n); len(kept) != 3 || !n.Up() {
		t.Errorf("in service: %v; kept: %v", n.Up(), kept)
	}
}

// The replicas in the ISR are copies that they cannot recognize as older. The advice is that of the third one.
func TestTheAdviceOfAFollowerWithTheLastCopyKeepsItsRecords(t *testing.T) {
	c := newAccidentCluster(t, 1)
	const files = "t-0/* odradek-manifest odradek-journal-*"
	nodes, backups := c.w.Nodes(), [2]map[string][]byte{{}, {}}
	for i, backup := range backups {
		for _, file := range (accidentRow{patterns: files}).paths(nodes[i]) {
			data, _ := nodes[i].Disk().Cached(file)
			backup[file] = slices.Clone(data)
		}
	}
	c.write(5)
	c.runFor(11 * time.Second) // all replicas learn the high watermark
	c.stop(nodes[2])
	c.runFor(3 * time.Second)
	c.end("killed")
	for i, backup := range backups {
		c.deleteFiles(nodes[i], files)
		restoreFiles(nodes[i], backup)
	}
	advice := ""
	c.w.OnLog = func(_ *world.Node, text string) {
		if strings.Contains(text, "stop all other brokers of the partition") {
			advice = text
		}
	}
	c.startAll()
	c.runFor(20 * time.Second)
	if advice == "" {
		t.Fatalf("there is no advice: %+v", c.partition())
	}
	committed := slices.Clone(c.acknowledged)
	c.write(20) // the short log gets longer than the complete one, and has a later epoch
	for _, n := range nodes[:2] {
		c.stop(n)
	}
	for _, n := range nodes[:2] {
		n.Disk().RemoveAll("/data/t-0")
	}
	if wrong := c.restartAndCheck(committed, electLeaders); wrong != "" {
		t.Error(wrong)
	}
}

// With a new directory id the journals, which may have the only copy of the last records, would be ignored.
func TestKilledNodesTakeTheirDirectoryIDsFromTheJournals(t *testing.T) {
	c := newAccidentCluster(t, 1)
	c.write(3)
	c.end("killed")
	for _, n := range c.w.Nodes() {
		c.deleteFiles(n, "*meta.properties")
	}
	if wrong := c.restartAndCheck(c.acknowledged, nothing); wrong != "" {
		t.Error(wrong)
	}
}
