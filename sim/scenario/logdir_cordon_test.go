package scenario_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// cordon sets cordoned.log.dirs of broker 1, and waits for its next heartbeat.
func (c *dirCluster) cordon(dirs string) {
	c.setConfig(kmsg.ConfigResourceTypeBroker, "1", "cordoned.log.dirs", dirs)
	c.runFor(3 * time.Second)
}

// cordonedDirs returns the directories that broker 1 describes as cordoned.
func (c *dirCluster) cordonedDirs() (paths []string) {
	for _, d := range c.request(0, &kmsg.DescribeLogDirsRequest{Version: 5}).(*kmsg.DescribeLogDirsResponse).Dirs {
		if d.IsCordoned {
			paths = append(paths, d.Dir)
		}
	}
	return paths
}

// tryCreate creates a topic whose replicas the controller chooses, unless some are given.
func (c *dirCluster) tryCreate(name string, factor int16, replicas ...int32) error {
	t := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: dirPartitions, ReplicationFactor: factor}
	if replicas != nil {
		t.NumPartitions = -1
		t.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: replicas}}
	}
	req := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 10_000, Topics: []kmsg.CreateTopicsRequestTopic{t}}
	return kerr.ErrorForCode(c.request(1, req).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode)
}

// tryAssign reassigns a partition of the topic "t".
func (c *dirCluster) tryAssign(partition int32, replicas ...int32) error {
	req := &kmsg.AlterPartitionAssignmentsRequest{TimeoutMillis: 10_000}
	req.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{
		Topic:      "t",
		Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Partition: partition, Replicas: replicas}},
	}}
	resp := c.request(1, req).(*kmsg.AlterPartitionAssignmentsResponse)
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

func TestACordonedBrokerKeepsItsReplicasAndGetsNoNewOnes(t *testing.T) {
	c := newDirCluster(t, 2)
	c.create([]int32{1, 2}, []int32{2, 3})
	c.cordon("*")
	c.restart(0, func() {})
	expect := func(action string, got, want error) {
		t.Helper()
		if got != want {
			t.Errorf("%s: %v, want %v", action, got, want)
		}
	}
	expect("two replicas", c.tryCreate("two", 2), nil)
	for _, p := range c.w.NewestImage().Topic("two").Partitions {
		if slices.Contains(p.Replicas, 1) {
			t.Errorf("partition %d has the replicas %v", p.Index, p.Replicas)
		}
	}
	expect("three replicas", c.tryCreate("three", 3), kerr.InvalidReplicationFactor)
	expect("a manual assignment", c.tryCreate("manual", -1, 1, 2), kerr.InvalidReplicaAssignment)
	expect("a move to the broker", c.tryAssign(1, 1, 2), kerr.InvalidReplicaAssignment)
	expect("a move that keeps its replica", c.tryAssign(0, 1, 3), nil)

	c.cordon("")
	expect("three replicas without the cordon", c.tryCreate("three", 3), nil)
	if got := c.cordonedDirs(); got != nil {
		t.Errorf("%v are described as cordoned", got)
	}
}

func TestNewReplicasAvoidACordonedDirectory(t *testing.T) {
	c := newDirCluster(t, 2)
	c.runFor(5 * time.Second)
	dir, _, _ := strings.Cut(c.logDirs[0], ",")
	c.cordon(dir)
	if got := c.cordonedDirs(); !slices.Equal(got, []string{dir}) {
		t.Errorf("%v are described as cordoned, want %s", got, dir)
	}
	c.createSpread(1, 2, 3)
	for p := range dirPartitions {
		if got := c.dirOf(0, p); got == dir || got == "" {
			t.Errorf("partition %d is in %q", p, got)
		}
	}
}

func TestACordonInTheConfigurationFileHoldsFromTheStart(t *testing.T) {
	c := newDirCluster(t, 1, config.Setting{Key: "cordoned.log.dirs", Value: "*"})
	c.runFor(5 * time.Second)
	if got := c.cordonedDirs(); len(got) != 1 {
		t.Errorf("%v are described as cordoned", got)
	}
	if err := c.tryCreate("t", 1); err != kerr.InvalidReplicationFactor {
		t.Errorf("a topic is created with %v", err)
	}
}
