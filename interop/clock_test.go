//go:build interop

package interop

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// buildShiftable builds the binary whose wall clock a test can shift, and returns its path.
var buildShiftable = sync.OnceValues(func() (string, error) {
	path, err := filepath.Abs(filepath.Join("..", "bin", "interop", "odradek-clockshift"))
	if err != nil {
		return "", err
	}
	return path, run("go", "build", "-tags", "clockshift", "-o", path, "odradek/cmd/odradek")
})

const eightDays = 8 * 24 * time.Hour // more than records and offsets are kept by default

// shiftableCluster is a cluster that looks for expired records and offsets several times a second.
type shiftableCluster struct {
	*cluster
	dir string // has the shift of each node's clock
}

func shiftableBinary(t *testing.T) string {
	binary, err := buildShiftable()
	must(t, err)
	return binary
}

// startShiftableCluster starts a node with each binary.
func startShiftableCluster(t *testing.T, binaries []string, more ...string) *shiftableCluster {
	c := &shiftableCluster{dir: t.TempDir()}
	var addrs, controllers []string
	for range binaries {
		addrs, controllers = append(addrs, freeAddr(t)), append(controllers, freeAddr(t))
	}
	otherBinary := func(i int) []string {
		return []string{
			"env", "ODRADEK_CLOCK_SHIFT=" + c.shiftFile(i), "sh", "-c", `shift; exec "$0" "$@"`, binaries[i],
		}
	}
	c.cluster = startClusterAt(t, addrs, controllers, otherBinary, append(more,
		"log.retention.check.interval.ms=200", "offsets.retention.check.interval.ms=200",
		"offsets.topic.num.partitions=3", "log.message.timestamp.type=LogAppendTime",
		"leader.imbalance.check.interval.seconds=1"))
	return c
}

func (c *shiftableCluster) shiftFile(node int) string { return filepath.Join(c.dir, fmt.Sprint(node)) }

// shiftClock sets by how much the clock of the node with an index is wrong.
func (c *shiftableCluster) shiftClock(node int, by time.Duration) {
	next := filepath.Join(c.dir, "next")
	must(c.t, os.WriteFile(next, []byte(by.String()), 0o644))
	must(c.t, os.Rename(next, c.shiftFile(node)))
}

// idleGroups have their offsets in different partitions, and so at different coordinators.
var idleGroups = []string{"a", "b", "c"}

func (c *cluster) commitIdleGroups(topic string) {
	c.t.Helper()
	var offsets kadm.Offsets
	offsets.AddOffset(topic, 0, 1, -1)
	for _, group := range idleGroups {
		awaitSuccess(c.t, awaitTimeout, func() error {
			return c.admin.CommitAllOffsets(testContext(c.t), group, offsets)
		})
	}
}

// countExpired returns how many of the idleGroups have lost their offset, and how many replicas of running nodes their
// first segment.
func (c *cluster) countExpired(topic string, partitions int) (groups, replicas int) {
	c.t.Helper()
	for _, group := range idleGroups {
		var offsets kadm.OffsetResponses
		awaitSuccess(c.t, awaitTimeout, func() (err error) {
			offsets, err = c.admin.FetchOffsets(testContext(c.t), group)
			return err
		})
		if _, found := offsets.Lookup(topic, 0); !found {
			groups++
		}
	}
	for _, s := range c.nodes {
		for p := range partitions {
			_, err := os.Stat(filepath.Join(s.data, fmt.Sprintf("%s-%d", topic, p), "00000000000000000000.log"))
			if err != nil && s.IsRunning() {
				replicas++
			}
		}
	}
	return groups, replicas
}

// checkLogHas waits until the log of a node has a text.
func (s *server) checkLogHas(text string) {
	s.t.Helper()
	awaitSuccess(s.t, startTimeout, func() error {
		if log, _ := os.ReadFile(s.Log); !strings.Contains(string(log), text) {
			return fmt.Errorf("node %d has not logged %q", s.id, text)
		}
		return nil
	})
}

func TestOneWrongClockDeletesNothing(t *testing.T) {
	c := startShiftableCluster(t, slices.Repeat([]string{shiftableBinary(t)}, 3), fastFailureDetection...)
	c.create("t", 3, 2, 1, 2, 3)
	load := c.startLoad("t")
	for node, x := range []struct {
		shift    time.Duration
		restarts bool
	}{{eightDays, false}, {eightDays, true}, {-eightDays, true}} {
		load.awaitAckedRecords(100)
		c.commitIdleGroups("t")
		c.shiftClock(node, x.shift)
		if x.restarts {
			c.nodes[node].kill9()
			c.nodes[node].startAndWait()
		}
		c.awaitPartitions("preferred leader", func(all []kadm.PartitionDetail) bool {
			return all[node].Leader == int32(node+1)
		}, "t")
		if x.shift < 0 {
			c.commitIdleGroups("t")
		}
		load.awaitAckedRecords(1000)
		c.shiftClock(node, 0)
		load.awaitAckedRecords(300)
		if groups, replicas := c.countExpired("t", 3); groups+replicas > 0 {
			t.Fatalf("%+v: %d groups and %d replicas have expired", x, groups, replicas)
		}
		c.nodes[node].checkLogHas("the clock of this machine is wrong by")
	}
	load.finish()

	// The cluster is really down for eight days, and one node does not return.
	for node, s := range c.nodes {
		s.kill9()
		c.shiftClock(node, eightDays)
	}
	c.nodes[0].start()
	c.nodes[1].startAndWait()
	c.admin = kadm.NewClient(c.nodes[1].client()) // the old one would ask the coordinators that it knows
	awaitSuccess(t, awaitTimeout, func() error {
		if groups, replicas := c.countExpired("t", 3); groups < len(idleGroups) || replicas < 6 {
			return fmt.Errorf("only %d groups and %d replicas have expired", groups, replicas)
		}
		return nil
	})
}

func TestASingleNodeReportsAJumpOfItsClock(t *testing.T) {
	address := freeAddr(t)
	c := startShiftableCluster(t, []string{shiftableBinary(t)}, "odradek.http.address="+address)
	c.create("t", 1, 1, 1)
	load := c.startLoad("t")
	load.awaitAckedRecords(100)
	c.commitIdleGroups("t")
	c.shiftClock(0, eightDays)
	c.nodes[0].checkLogHas("the clock of this machine has jumped by 192h0m0s")
	load.awaitAckedRecords(500)
	resp, err := http.Get("http://" + address + "/metrics")
	must(t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	must(t, err)
	if !regexp.MustCompile(`(?m)^odradek_clock_jumps_total 1$`).Match(text) {
		t.Error("the metrics do not count the jump")
	}
	if groups, replicas := c.countExpired("t", 1); groups+replicas > 0 {
		t.Errorf("%d groups and %d replicas have expired", groups, replicas)
	}
	load.finish()
}

func TestTheReleaseBinaryIgnoresTheShiftOfItsClock(t *testing.T) {
	file := filepath.Join(t.TempDir(), "shift")
	must(t, os.WriteFile(file, []byte(eightDays.String()), 0o644))
	s := serve(t, "env", "ODRADEK_CLOCK_SHIFT="+file)
	s.create("t", 1, "message.timestamp.type", "LogAppendTime")
	cl := s.client(kgo.ConsumeTopics("t"))
	must(t, cl.ProduceSync(testContext(t), &kgo.Record{Topic: "t"}).FirstErr())
	if got := cl.PollFetches(testContext(t)).Records(); len(got) != 1 || time.Until(got[0].Timestamp) > time.Hour {
		t.Errorf("%+v", got)
	}
}
