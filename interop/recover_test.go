//go:build interop

package interop

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// These tests follow "Most voters are lost" and "Rebuild the quorum" in docs/operate/recovery.md.

// disaster is a cluster under load, with a group that commits offsets.
type disaster struct {
	*cluster
	load      *clusterLoad
	committed int64 // the last offset whose commit was acknowledged
	addVoters []string
}

const disasterTopic = "orders"

// startDisaster starts the nodes and the load. The topic has its replicas on the first three.
func startDisaster(t *testing.T, nodes []*server, prepare func(*cluster)) *disaster {
	c := &cluster{t: t, nodes: nodes}
	t.Cleanup(c.stopAll)
	c.startStopped()
	c.admin = kadm.NewClient(c.client())
	prepare(c)
	c.create(disasterTopic, 3, 2, 1, 2, 3)
	d := &disaster{cluster: c, load: c.startLoad(disasterTopic)}
	d.work()
	return d
}

// startStopped starts the nodes that do not run, and waits until all are ready.
func (c *cluster) startStopped() {
	for _, s := range c.nodes {
		if !s.IsRunning() {
			s.start()
		}
	}
	for _, s := range c.nodes {
		s.awaitReady()
	}
}

// eventually fails the test unless try succeeds in time.
func (c *cluster) eventually(try func(context.Context) error) {
	c.t.Helper()
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for start := time.Now(); ; <-ticker.C {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		err := try(ctx)
		cancel()
		if err == nil {
			return
		}
		if time.Since(start) > awaitTimeout {
			c.t.Fatal(err)
		}
	}
}

// work waits for acknowledged records and full ISRs, and commits an offset.
func (d *disaster) work() {
	d.t.Helper()
	d.load.awaitAckedRecords(200)
	d.commit()
	for _, topic := range []string{disasterTopic, "__consumer_offsets"} {
		d.awaitPartitions("a full ISR", func(all []kadm.PartitionDetail) bool {
			return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < 3 })
		}, topic)
	}
	d.commit()
}

func (d *disaster) commit() {
	d.committed++
	offsets := kadm.Offsets{}
	offsets.AddOffset(disasterTopic, 0, d.committed, -1)
	d.eventually(func(ctx context.Context) error { return d.admin.CommitAllOffsets(ctx, "readers", offsets) })
}

// destroy ends the nodes, and deletes their directories.
func destroy(nodes ...*server) {
	for _, s := range nodes {
		s.kill9()
	}
	for _, s := range nodes {
		must(s.t, os.RemoveAll(s.data))
	}
}

// runRecover runs "odradek cluster recover" on a node.
func (s *server) runRecover(args ...string) string {
	s.t.Helper()
	path, err := buildBinary()
	must(s.t, err)
	args = append([]string{"cluster", "recover", "--config", s.Config, "--yes"}, args...)
	out, err := exec.Command(path, args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("odradek %v: %v\n%s", args, err, out)
	}
	return string(out)
}

// rebuild stops all nodes, and rebuilds the quorum on one of them from the files of those that have any.
func (d *disaster) rebuild(on *server, options ...string) (output string) {
	var others []*server
	for _, s := range d.nodes {
		if s.IsRunning() {
			s.kill9()
		}
		if _, err := os.Stat(filepath.Join(s.data, "meta.properties")); err == nil && s != on {
			others = append(others, s)
		}
	}
	for _, s := range others {
		file := filepath.Join(d.t.TempDir(), "state")
		s.runRecover("--save", file)
		options = append(options, "--from", file)
	}
	output = on.runRecover(options...)
	d.t.Log(output)
	for _, s := range others {
		s.runRecover("--join")
	}
	d.addVoters = regexp.MustCompile(`cluster add-voter .*`).FindAllString(output, -1)
	return output
}

// finish starts all nodes, runs the commands that the recovery has printed, and checks records and offsets.
func (d *disaster) finish(voters int) {
	d.startStopped()
	for _, command := range d.addVoters {
		must(d.t, d.runCommand(command+" --bootstrap-server"))
	}
	if n := len(d.voters()); n != voters {
		d.t.Errorf("there are %d voters, want %d", n, voters)
	}
	var offsets kadm.OffsetResponses
	d.eventually(func(ctx context.Context) (err error) {
		offsets, err = d.admin.FetchOffsets(ctx, "readers")
		return err
	})
	if got := offsets[disasterTopic][0].At; got != d.committed {
		d.t.Errorf("the committed offset is %d, want %d", got, d.committed)
	}
	d.work()
	d.load.finish()
}

// newStaticNodes returns nodes that are not started. The first three are brokers. The last three are the voters.
func newStaticNodes(t *testing.T, n int, properties ...string) (nodes []*server) {
	var addrs, voters []string
	for id := 1; id <= n; id++ {
		addrs = append(addrs, freeAddr(t))
		if id > n-3 {
			voters = append(voters, fmt.Sprintf("%d@%s", id, addrs[id-1]))
		}
	}
	for i, controller := range addrs {
		addr := freeAddr(t)
		more := slices.Concat(fastFailureDetection, []string{"offsets.topic.num.partitions=4"}, properties)
		if i >= 3 {
			more = append(more, "process.roles=controller", "listeners=CONTROLLER://"+controller)
		} else if i < n-3 {
			more = append(more, "process.roles=broker", "listeners=PLAINTEXT://"+addr)
		}
		nodes = append(nodes, newServer(t, int32(i+1), addr, controller, strings.Join(voters, ","), more...))
	}
	return nodes
}

func TestTwoOfThreeNodesAreDestroyedAndNothingIsLost(t *testing.T) {
	for _, survivor := range []int{0, 2} {
		t.Run(fmt.Sprintf("node %d survives", survivor+1), func(t *testing.T) {
			d := startDisaster(t, newStaticNodes(t, 3), func(*cluster) {})
			lost := slices.Delete(slices.Clone(d.nodes), survivor, survivor+1)
			destroy(lost...)
			if survivor == 2 { // the operator has tried the replacements first
				for _, s := range lost {
					s.start()
					s.awaitRecoverAdvice()
				}
			}
			d.rebuild(d.nodes[survivor])
			d.finish(3)
		})
	}
}

// awaitRecoverAdvice waits until the log of a node names the command.
func (s *server) awaitRecoverAdvice() {
	(&cluster{t: s.t}).eventually(func(context.Context) error {
		if !strings.Contains(s.LogTail(), "odradek cluster recover") {
			return fmt.Errorf("node %d does not advise a recovery:\n%s", s.id, s.LogTail())
		}
		return nil
	})
}

func TestTwoOfThreeNodesOfADynamicQuorumAreDestroyedAndNothingIsLost(t *testing.T) {
	nodes, controllers := newDynamicNodes(t, 3, 3)
	nodes[0].format("--standalone")
	d := startDisaster(t, nodes, func(c *cluster) {
		for i := 1; i < 3; i++ {
			command := fmt.Sprintf("cluster add-voter %d --listener CONTROLLER://%s -b", i+1, controllers[i])
			must(t, c.runCommand(command))
		}
	})
	destroy(nodes[0], nodes[2])
	d.rebuild(nodes[1])
	d.finish(3)
}

// onBrokers keeps the clients away from the nodes that are only controllers.
func onBrokers(c *cluster) {
	c.options = append(c.options, kgo.SeedBrokers(c.addrs()[:3]...))
	c.admin = kadm.NewClient(c.client())
}

func TestTheQuorumIsRebuiltFromTheBrokersAfterAllControllersAreLost(t *testing.T) {
	d := startDisaster(t, newStaticNodes(t, 6), onBrokers)
	controllers := d.nodes[3:]
	destroy(controllers...)
	d.startStopped() // they found another cluster
	d.nodes[0].awaitRecoverAdvice()
	d.load.awaitAckedRecords(200)
	d.rebuild(controllers[1])
	d.finish(3)
}

func TestTheQuorumIsRebuiltFromTheBrokersAfterTheControllersWereRestored(t *testing.T) {
	backups := t.TempDir()
	backupOf := func(s *server) string { return filepath.Join(backups, fmt.Sprint(s.id)) }
	d := startDisaster(t, newStaticNodes(t, 6), func(c *cluster) {
		onBrokers(c)
		for _, s := range c.nodes[3:] {
			must(t, copyAll(s.data, backupOf(s)))
		}
	})
	controllers := d.nodes[3:]
	destroy(controllers...)
	for _, s := range controllers {
		must(t, copyAll(backupOf(s), s.data))
	}
	d.startStopped() // they go on to a later epoch than the brokers know
	d.nodes[0].awaitRecoverAdvice()
	d.rebuild(controllers[0])
	d.finish(3)
}

func TestTopicsAreAdoptedAfterAllMetadataLogsAreLost(t *testing.T) {
	d := startDisaster(t, newStaticNodes(t, 3), func(*cluster) {})
	for _, s := range d.nodes {
		s.kill9()
	}
	for _, s := range d.nodes {
		must(t, os.RemoveAll(filepath.Join(s.data, "__cluster_metadata-0")))
	}
	d.rebuild(d.nodes[0], "--adopt-topics")
	d.finish(3)
}
