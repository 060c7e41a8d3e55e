//go:build interop

package interop

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// moveAll requests that the first node has all partitions of some topics in a log directory.
func (c *diskCluster) moveAll(dir string, topics ...string) {
	var all kadm.TopicsSet
	for _, topic := range topics {
		for p := range int32(diskPartitions) {
			all.Add(topic, p)
		}
	}
	results, err := c.admin.AlterBrokerReplicaLogDirs(testContext(c.t), 1, kadm.AlterReplicaLogDirsReq{dir: all})
	must(c.t, err)
	results.Each(func(r kadm.AlterReplicaLogDirsResponse) { must(c.t, r.Err) })
}

// awaitEmpty waits until a log directory of the first node has no partition of some topics.
func (c *diskCluster) awaitEmpty(dir string, topics ...string) {
	c.t.Helper()
	awaitSuccess(c.t, time.Minute, func() error {
		described, err := c.admin.DescribeBrokerLogDirs(testContext(c.t), 1, nil)
		for _, topic := range topics {
			if left := described[dir].Topics[topic]; len(left) > 0 {
				return fmt.Errorf("%s has %v", dir, left)
			}
		}
		return err
	})
}

func TestReplicasMoveBetweenDisksUnderLoadAndKill9(t *testing.T) {
	c := startDiskCluster(t, filepath.Join(t.TempDir(), "disk1"), filepath.Join(t.TempDir(), "disk2"))
	c.create("sole", diskPartitions, 1, 1)
	sole := c.startLoad("sole")
	now := func() int64 { return int64(time.Since(sole.session.Recorder().Started)) }
	sole.awaitAckedRecords(500)
	warm := now()
	sole.awaitAckedRecords(2000)
	begin, end := now(), int64(0)
	for round := range 7 {
		c.moveAll(c.dirs[1-round%2], diskTopic, "sole")
		if round >= 4 {
			sole.awaitAckedRecords(10 * (round - 4))
			c.node.kill9()
			c.node.startAndWait()
		}
		c.awaitEmpty(c.dirs[round%2], diskTopic, "sole")
		if round < 4 {
			end = now()
		}
	}
	c.awaitISR(nil, false)

	// The steps of "Add or empty a disk" in docs/operate/scaling.md.
	cordon := []kadm.AlterConfig{{Name: "cordoned.log.dirs", Value: &c.dirs[1]}}
	altered, err := c.admin.AlterBrokerConfigs(testContext(t), cordon, 1)
	must(t, err)
	must(t, altered[0].Err)
	awaitSuccess(t, time.Minute, func() error { // the cordon takes a heartbeat
		out := execute(t, nil, c.node.Binary, "cluster", "balance", "--bootstrap-server", c.node.addr)
		t.Logf("%s", out)
		if !bytes.Contains(out, []byte("cordoned")) {
			return errors.New("no directory is cordoned")
		}
		return nil
	})
	execute(t, nil, c.node.Binary, "cluster", "balance", "--execute", "--bootstrap-server", c.node.addr)
	c.awaitEmpty(c.dirs[1], diskTopic, "sole")
	cordon[0].Op = kadm.DeleteConfig
	_, err = c.admin.AlterBrokerConfigs(testContext(t), cordon, 1)
	must(t, err)
	c.restart(func() { c.setLogDirs(c.dirs[0]) })
	c.awaitISR(nil, false)
	sole.awaitAckedRecords(100)
	history := sole.finish().History()
	t.Log("produce latency before:", produceLatency(history, warm, begin))
	t.Log("produce latency during:", produceLatency(history, begin, end))
	c.finish()
}

func TestReassignmentToolsMoveAReplicaToAnotherDisk(t *testing.T) {
	c := startDiskCluster(t, filepath.Join(t.TempDir(), "disk1"), filepath.Join(t.TempDir(), "disk2"))
	c.create("moved", 1, 1, 2)
	execute(t, []byte("first\nsecond\n"), c.node.Binary, "produce", "moved", "--bootstrap-server", c.node.addr)
	c.finish()
	file := filepath.Join(t.TempDir(), "plan.json")
	kafkas := func(args ...string) string { return tool(t, "", "reassign.ReassignPartitionsCommand", args...) }
	ours := func(args ...string) string {
		args = append([]string{"tools", "kafka-reassign-partitions"}, args...)
		return string(execute(t, nil, c.node.Binary, args...))
	}
	reassign := func(with func(...string) string, dir int, want string, args ...string) {
		t.Helper()
		const plan = `{"partitions":[{"topic":"moved","partition":0,"replicas":[1],"log_dirs":[%q]}]}`
		must(t, os.WriteFile(file, fmt.Appendf(nil, plan, c.dirs[dir]), 0o644))
		checkOutput(t, with(append(args, "--bootstrap-server", c.node.addr, "--reassignment-json-file", file)...), want)
	}
	const started = "Successfully started moving log directory to "
	reassign(kafkas, 0, started+c.dirs[0], "--execute") // from another broker
	c.awaitPartitions("the end of the reassignment", func(all []kadm.PartitionDetail) bool {
		return len(all) == 1 && len(all[0].Replicas) == 1 && all[0].Leader == 1
	}, "moved")
	c.awaitEmpty(c.dirs[1], "moved")
	for from, with := range []func(...string) string{kafkas, ours} {
		to := 1 - from
		reassign(with, to, started+c.dirs[to], "--execute", "--replica-alter-log-dirs-throttle", "0")
		reassign(with, to, "moved-0-1 is still in progress", "--verify")
		reassign(with, to, started+c.dirs[from], "--cancel")
		c.awaitEmpty(c.dirs[to], "moved")
		reassign(ours, to, started+c.dirs[to], "--execute")
		c.awaitEmpty(c.dirs[from], "moved")
		reassign(with, to, "moved-0-1 completed successfully", "--verify")
	}
}
