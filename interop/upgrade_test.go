//go:build interop

package interop

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/node/meta"
)

// The steps are those of docs/operate/upgrades.md and of docs/operate/recovery.md.
func TestAnUpgradeCanBeUndoneUntilItIsFinalized(t *testing.T) {
	u := startUpgrade(t, currentBinary(t), nextReleaseBinary(t), meta.LatestLevel, meta.TestLevel)
	u.upgradeUndoAndFinalize()
	s := u.nodes[0]
	u.expectRefusal(s, "this version of Odradek is too old")

	s.stop()
	output, _ := runBinary(t, u.older, "cluster", "recover", "--config", s.Config, "--force", "--yes")
	if !strings.Contains(output, "too old") {
		t.Errorf("the older binary recovers the quorum:\n%s", output)
	}

	// The metadata log reveals it, too.
	properties := filepath.Join(s.data, "meta.properties")
	text, err := os.ReadFile(properties)
	must(t, err)
	withoutLevel, _, _ := strings.Cut(string(text), meta.LevelFeature)
	must(t, os.WriteFile(properties, []byte(withoutLevel), 0o644))
	must(t, os.Remove(filepath.Join(s.data, "odradek-meta.properties")))
	u.expectRefusal(s, "__cluster_metadata-0")
	u.finish()

	// A node with an empty disk learns it from the others.
	s.stop()
	must(t, os.RemoveAll(s.data))
	u.expectExit(s, "this version of Odradek is too old")
}

// upgrade is a cluster under load whose binaries are replaced. Nodes 1 to 3 are controllers and brokers, node 4 is
// only a broker. Nodes 2 and 3 have two log directories.
type upgrade struct {
	*cluster
	older, newer string // binaries
	from, to     meta.Level
	load         *clusterLoad
	rounds       int // of changeMetadata
}

const upgradedTopic, upgradedGroup = "upgraded", "readers"

// startUpgrade starts a cluster with the older binary, whose level is from. That of the newer one is to.
func startUpgrade(t *testing.T, older, newer string, from, to meta.Level) *upgrade {
	u := &upgrade{cluster: &cluster{t: t}, older: older, newer: newer, from: from, to: to}
	controllers := []string{freeAddr(t), freeAddr(t), freeAddr(t), freeAddr(t)}
	voters := fmt.Sprintf("1@%s,2@%s,3@%s", controllers[0], controllers[1], controllers[2])
	for i, controller := range controllers {
		addr := freeAddr(t)
		properties := []string{"metadata.log.max.record.bytes.between.snapshots=3000", "odradek.storage.mark.ms=500",
			"broker.heartbeat.interval.ms=300", "broker.session.timeout.ms=4000", "offsets.topic.num.partitions=3",
			"transaction.state.log.num.partitions=3"}
		if i == 1 || i == 2 {
			properties = append(properties, "log.dirs="+t.TempDir()+","+t.TempDir())
		}
		if i == 3 {
			properties = append(properties, "process.roles=broker", "listeners=PLAINTEXT://"+addr)
		}
		s := newServer(t, int32(i+1), addr, controller, voters, properties...)
		s.Binary = older
		s.start()
		u.nodes = append(u.nodes, s)
	}
	t.Cleanup(u.stopAll)
	for _, s := range u.nodes {
		s.awaitReady()
	}
	u.admin = kadm.NewClient(u.client())
	u.create(upgradedTopic, 4, 2, 1, 2, 3, 4)
	u.load = u.startLoad(upgradedTopic)
	u.changeMetadata()
	return u
}

func (u *upgrade) upgradeUndoAndFinalize() {
	tooOld := fmt.Sprintf(`node 4.* supports only level %d`, u.from)
	u.roll(u.newer, u.nodes[:3])
	u.expect(false, tooOld, "cluster", "upgrade")
	u.expect(true, fmt.Sprintf(`(?s)version: %d; the upgrade is not.*\n3 +%d .*\n4 +%[1]d `, u.from, u.to),
		"cluster", "describe")
	u.nodes[3].stop()
	u.expect(false, tooOld, "tools", "kafka-features", "upgrade", "--release-version", "4.4")
	u.roll(u.newer, u.nodes[3:])
	u.expect(true, "can be finalized", "cluster", "upgrade", "--dry-run")

	u.roll(u.older, u.nodes)
	u.roll(u.newer, u.nodes)
	u.expect(true, fmt.Sprintf("Level %d of odradek.version is finalized. Older", u.to), "cluster", "upgrade")
	u.changeMetadata()
	u.expect(true, fmt.Sprintf(`Finalized level of odradek.version: %d\n`, u.to), "cluster", "describe")
	u.expect(false, "There is no downgrade",
		"tools", "kafka-features", "downgrade", "--unsafe", "--feature", fmt.Sprintf("odradek.version=%d", u.from))
}

// roll restarts nodes with a binary, one after the other. Every second one is killed.
func (u *upgrade) roll(binary string, nodes []*server) {
	for _, s := range nodes {
		if s.IsRunning() && u.rounds%2 == 0 {
			s.kill9()
		} else if s.IsRunning() {
			s.stop()
		}
		u.restart(s, binary)
		u.changeMetadata()
	}
	u.rounds++ // the next roll kills the others
}

// restart starts a stopped node, and waits until its replicas are in sync.
func (u *upgrade) restart(s *server, binary string) {
	s.Binary = binary
	s.startAndWait()
	for _, topic := range []string{upgradedTopic, "__consumer_offsets", "__transaction_state"} {
		u.awaitPartitions("a full ISR of "+topic, func(all []kadm.PartitionDetail) bool {
			return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < len(p.Replicas) })
		}, topic)
	}
	u.load.awaitAckedRecords(100)
}

// changeMetadata makes the nodes write records of many kinds: a topic, a transaction, an offset, a quota.
func (u *upgrade) changeMetadata() {
	t, ctx := u.t, testContext(u.t)
	u.rounds++
	topic := fmt.Sprintf("short-lived-%d", u.rounds)
	u.create(topic, 1, 2, 1, 2, 3, 4)
	producer := u.client(kgo.TransactionalID("upgrader"))
	defer producer.Close()
	must(t, producer.BeginTransaction())
	must(t, producer.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte("x")}).FirstErr())
	must(t, producer.EndTransaction(ctx, kgo.TryCommit))
	var offsets kadm.Offsets
	offsets.AddOffset(upgradedTopic, 0, int64(u.rounds), -1)
	must(t, u.admin.CommitAllOffsets(ctx, upgradedGroup, offsets))
	altered, err := u.admin.AlterClientQuotas(ctx, []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &topic}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 1000}},
	}})
	must(t, err)
	must(t, altered[0].Err)
	_, err = u.admin.DeleteTopic(ctx, topic)
	must(t, err)
}

// expect runs a command of the newer binary until it has this result and its output matches a pattern.
func (u *upgrade) expect(succeeds bool, pattern string, args ...string) {
	u.t.Helper()
	server := []string{"--bootstrap-server", u.nodes[1].addr}
	args = slices.Insert(args, 2, server...)
	for tick, start := time.Tick(200*time.Millisecond), time.Now(); ; <-tick {
		output, ok := runBinary(u.t, u.newer, args...)
		if ok == succeeds && regexp.MustCompile(pattern).MatchString(output) {
			return
		}
		if (ok && !succeeds) || time.Since(start) > startTimeout {
			u.t.Fatalf("%v: the output does not match %s:\n%s", args, pattern, output)
		}
	}
}

// expectRefusal checks that the older binary refuses the files of a node and changes none. Then it starts the newer.
func (u *upgrade) expectRefusal(s *server, message string) {
	u.t.Helper()
	if s.IsRunning() {
		s.stop()
	}
	before := fileStates(u.t, s.data)
	u.expectExit(s, message)
	if after := fileStates(u.t, s.data); !maps.Equal(before, after) {
		u.t.Errorf("the older binary has changed files:\n%v\n%v", before, after)
	}
	u.restart(s, u.newer)
}

// expectExit starts a node with the older binary, which must fail with a message.
func (u *upgrade) expectExit(s *server, message string) {
	u.t.Helper()
	s.Binary = u.older
	s.start()
	must(u.t, s.Wait())
	lines := strings.Split(strings.TrimSpace(s.LogTail()), "\n")
	last := lines[len(lines)-1]
	u.t.Log(last)
	if !strings.Contains(last, message) {
		u.t.Errorf("the last line of the older binary lacks %q", message)
	}
}

// fileStates returns the checksum and the time of the last change of everything in a directory, by path.
func fileStates(t *testing.T, dir string) map[string]string {
	states := map[string]string{}
	must(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		var content []byte
		if !info.IsDir() {
			content, err = os.ReadFile(path)
		}
		states[path] = fmt.Sprintf("%x %v", sha256.Sum256(content), info.ModTime())
		return err
	}))
	return states
}

// falseAlarm matches what a node logs about lost or damaged files.
var falseAlarm = regexp.MustCompile(`.*(older copy|is older than|STORAGE LOSS|damaged|DAMAGED|panic|cannot read).*`)

// finish checks the records, the committed offset, and that no node has reported a loss.
func (u *upgrade) finish() {
	offsets, err := u.admin.FetchOffsets(testContext(u.t), upgradedGroup)
	must(u.t, err)
	if got, _ := offsets.Lookup(upgradedTopic, 0); got.At != int64(u.rounds) {
		u.t.Errorf("the committed offset is %d, not %d", got.At, u.rounds)
	}
	u.load.finish()
	for _, s := range u.nodes {
		log, err := os.ReadFile(s.Log)
		must(u.t, err)
		if line := falseAlarm.Find(log); line != nil {
			u.t.Errorf("node %d: %s", s.id, line)
		}
	}
}
