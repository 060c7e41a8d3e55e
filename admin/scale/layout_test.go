package scale

import (
	"fmt"
	"strings"
	"testing"

	"odradek/admin"
)

// newLayout returns the running brokers 1 to 4, and one partition whose leader is the first of the ISR.
func newLayout(topic string, minISR int, replicas, isr []int32) *Layout {
	state := partitionState{Replicas: replicas, ISR: isr, Leader: -1}
	if len(isr) > 0 {
		state.Leader = isr[0]
	}
	entry := admin.ConfigEntry{Name: "min.insync.replicas", Value: new(fmt.Sprint(minISR))}
	up := broker{isUp: true}
	return &Layout{
		brokers:    map[int32]broker{1: up, 2: up, 3: up, 4: up},
		partitions: map[admin.Partition]partitionState{admin.PartitionOf(topic, 0): state},
		configs:    map[string]admin.Configs{topic: {Entries: []admin.ConfigEntry{entry}}},
	}
}

func (l *Layout) with(id int32, b broker) *Layout {
	l.brokers[id] = b
	return l
}

type ids = []int32

func TestAnImpossiblePlanIsRefusedWithARemedy(t *testing.T) {
	healthy := func(minISR int, replicas ...int32) *Layout { return newLayout("t", minISR, replicas, replicas) }
	withDir := func(dir admin.LogDir) broker {
		return broker{isUp: true, Storage: admin.Storage{Dirs: []admin.LogDir{dir}}}
	}
	large := admin.LogDir{Replicas: map[admin.Partition]admin.ReplicaInfo{{Topic: "t"}: {Size: 95}}}
	drain := Goal{Drain: ids{1}}
	for want, c := range map[string]struct {
		layout *Layout
		goal   Goal
	}{
		"node 9 is not in the cluster, and has no replicas. Choose one of [1 2 3 4]": {healthy(1, 1),
			Goal{Drain: ids{9}}},
		"topic u does not exist":                        {healthy(1, 1), Goal{Topic: "u", Factor: 2}},
		"only 4 brokers can have one":                   {healthy(1, 1), Goal{Topic: "t", Factor: 5}},
		"--topic t --add-config min.insync.replicas=1":  {healthy(2, 1), drain},
		"which 1 replicas cannot provide":               {healthy(2, 1, 2), Goal{Topic: "t", Factor: 1}},
		"has no leader. Start one of the brokers [1]":   {newLayout("t", 1, ids{1}, nil), drain},
		"broker 2 has a replica of t-0, and is stopped": {healthy(1, 1, 2).with(2, broker{}), drain},
		"all lost brokers, such as 7":                   {healthy(1, 1, 7), Goal{Balance: true}},
		"Set its broker.rack and restart it":            {healthy(1, 1).with(2, broker{isUp: true, rack: "a"}), drain},
		"Stopped and cordoned brokers get none": {
			healthy(1, 1, 2, 3).with(4, withDir(admin.LogDir{IsCordoned: true})), drain,
		},
		"would have room for 90. Add a broker": {
			healthy(1, 1, 2, 3).with(1, withDir(large)).with(4, withDir(admin.LogDir{UsableBytes: 100})), drain,
		},
	} {
		if _, err := c.layout.Plan(c.goal); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestAPlanBeginsWhereTheRunningMovesEnd(t *testing.T) {
	l := newLayout("t", 1, ids{2, 3, 1}, ids{1, 2})
	l.moving = map[admin.Partition]admin.Reassignment{
		{Topic: "t"}: {Replicas: ids{2, 3, 1}, AddingReplicas: ids{3}, RemovingReplicas: ids{1}},
	}
	plan, err := l.Plan(Goal{Drain: ids{1, 3}})
	if err != nil || len(plan.Running) != 1 || len(plan.Moves) != 1 {
		t.Fatalf("%+v, %v", plan, err)
	}
	running, next := plan.Running[0], plan.Moves[0]
	if got := fmt.Sprint(running.Replicas, running.To, next.Replicas, next.To); got != "[2 1] [2 3] [2 3] [2 4]" {
		t.Error(got)
	}
	_, err = l.with(3, broker{}).Plan(Goal{Drain: ids{3}})
	if err == nil || !strings.Contains(err.Error(), "t-0 is moving, and waits for broker 3") {
		t.Errorf("with a stopped target the error is %v", err)
	}
}

func checkObstacles(t *testing.T, got []Obstacle, want string, isPermanent bool) {
	t.Helper()
	if want == "" && len(got) == 0 {
		return
	}
	if want == "" || len(got) != 1 || !strings.Contains(got[0].Text, want) || got[0].IsPermanent != isPermanent {
		t.Errorf("%+v, want %q, permanent: %t", got, want, isPermanent)
	}
}

func TestABrokerMayStopIfItsPartitionsStayWritable(t *testing.T) {
	three := ids{1, 2, 3}
	for _, c := range []struct {
		layout      *Layout
		want        string
		isPermanent bool
	}{
		{newLayout("t", 2, three, three), "", false},
		{newLayout("t", 2, three, ids{2}), "", false}, // broker 1 does not count now, either
		{newLayout("t", 2, three, ids{1, 2}), "fall below min.insync.replicas, such as t-0", false},
		{newLayout("t", 2, three, three).with(3, broker{}), "fall below min.insync.replicas", false},
		{newLayout("t", 1, three, ids{1}), "lose their last replica in sync", false},
		{newLayout("t", 1, ids{1}, ids{1}), "topic alter t --replication-factor 2", true},
		{newLayout("t", 3, three, three), "topic alter t --replication-factor 4", true},
		{newLayout("__consumer_offsets", 2, three, ids{1, 2}), "stop group coordinators", false},
		{newLayout("__transaction_state", 2, three, ids{1, 2}), "stop transaction coordinators", false},
	} {
		checkObstacles(t, c.layout.partitionObstacles(1), c.want, c.isPermanent)
	}
}

func TestAVoterMayStopIfAMajorityIsCaughtUp(t *testing.T) {
	const now, late = 10_000, 7000
	for _, c := range []struct {
		caughtUp    []int64 // of the voters from 1 on
		stopped     int32
		want        string
		isPermanent bool
	}{
		{nil, 0, "", false},
		{[]int64{late, now, now}, 0, "", false},
		{[]int64{now, now, late}, 0, "the voters [3]", false},
		{[]int64{now, now, now}, 2, "the voters [2]", false},
		{[]int64{now, now, now, -1}, 0, "the voters [4]", false},
		{[]int64{now, now, now, late, now}, 0, "", false},
		{[]int64{now, now}, 0, "has 2 voters", true},
	} {
		var voters []voter
		for i, at := range c.caughtUp {
			voters = append(voters, voter{ReplicaID: int32(i + 1), LastCaughtUpTimestamp: at})
		}
		l := newLayout("t", 1, ids{1}, ids{1}).with(c.stopped, broker{})
		checkObstacles(t, l.quorumObstacles(1, voters), c.want, c.isPermanent)
	}
}
