package main

import (
	"cmp"
	"context"
	"fmt"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Each group commits 100 offsets: commitRounds requests with commitPartitions each.
const (
	offsetsTopic     = "__consumer_offsets"
	commitRounds     = 10
	commitPartitions = 10
	committers       = 50
)

// offsetsProperties put all groups into one partition, which is not cleaned at first.
var offsetsProperties = map[string]string{
	"offsets.topic.num.partitions":      "1",
	"offsets.topic.segment.bytes":       "4194304",
	"log.cleaner.min.compaction.lag.ms": "86400000",
	"auto.leader.rebalance.enable":      "false",
}

// offsetsLog is the only partition of the offsets topic in a cluster of three.
type offsetsLog struct {
	client *kgo.Client
	admin  *kadm.Client
	topic  kadm.TopicID // whose offsets are committed
	leader int32
}

// measureCoordinatorLoad measures the time until a new coordinator returns committed offsets: after
// elections with the whole log and with the cleaned one, and after kill -9.
func (o *options) measureCoordinatorLoad(ctx context.Context, b *broker, add addFigure) error {
	client, err := b.newClient()
	if err != nil {
		return err
	}
	defer client.Close()
	l := &offsetsLog{client: client, admin: kadm.NewClient(client)}
	if err := l.fill(ctx, b, max(o.dirtyRecords/1000, 1)); err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	if err := l.measureElections(ctx, "not cleaned", add); err != nil {
		return err
	}
	if err := l.clean(ctx); err != nil {
		return err
	}
	if err := l.measureElections(ctx, "cleaned", add); err != nil {
		return err
	}
	start := time.Now()
	if err := b.Nodes[l.leader-1].Signal(syscall.SIGKILL); err != nil {
		return err
	}
	err = l.awaitCoordinator(ctx, nextNode(l.leader), nextNode(nextNode(l.leader)))
	add("coordinator ready after kill -9, cleaned", "seconds", true, time.Since(start).Seconds())
	return err
}

func nextNode(id int32) int32 { return id%3 + 1 }

// fill commits the offsets of all groups.
func (l *offsetsLog) fill(ctx context.Context, b *broker, groups int) error {
	created, err := l.admin.CreateTopic(ctx, commitPartitions, 1, nil, "consumed")
	if err != nil {
		return err
	}
	l.topic = created.ID
	err = retry(ctx, metadataMinAge, func() error {
		found := l.admin.FindGroupCoordinators(ctx, "group-0")["group-0"]
		l.leader = found.NodeID
		return cmp.Or(found.Err, l.commit(ctx, l.client, 0, 0))
	})
	if err != nil {
		return err
	}
	return inParallel(committers, func(first int) error {
		client, err := b.newClient()
		if err != nil {
			return err
		}
		defer client.Close()
		for round := range int64(commitRounds) {
			for group := first; group < groups && err == nil; group += committers {
				err = l.commit(ctx, client, group, round+1)
			}
		}
		return err
	})
}

func (l *offsetsLog) commit(ctx context.Context, client *kgo.Client, group int, offset int64) error {
	req, topic := kmsg.NewPtrOffsetCommitRequest(), kmsg.OffsetCommitRequestTopic{Topic: "consumed", TopicID: l.topic}
	for p := range int32(commitPartitions) {
		topic.Partitions = append(topic.Partitions,
			kmsg.OffsetCommitRequestTopicPartition{Partition: p, Offset: offset, LeaderEpoch: -1})
	}
	req.Group, req.Topics = fmt.Sprint("group-", group), append(req.Topics, topic)
	resp, err := req.RequestWith(ctx, client.Broker(int(l.leader)))
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// size returns the size of the largest replica in bytes.
func (l *offsetsLog) size(ctx context.Context) (largest int64, err error) {
	dirs, err := l.admin.DescribeAllLogDirs(ctx, kadm.TopicsSet{offsetsTopic: {0: {}}})
	dirs.Each(func(d kadm.DescribedLogDir) { largest = max(largest, d.Size()) })
	return largest, err
}

// clean lets the replicas clean the log, and waits until they have shrunk and stay the same.
func (l *offsetsLog) clean(ctx context.Context) error {
	before, err := l.size(ctx)
	if err = cmp.Or(err, setTopicConfig(ctx, l.client, offsetsTopic, "min.compaction.lag.ms", "0")); err != nil {
		return err
	}
	last := before
	return retry(ctx, 2*time.Second, func() error {
		size, err := l.size(ctx)
		if size == before || size != last {
			last, err = size, errNotCleaned
		}
		return err
	})
}

// measureElections makes each node the coordinator once.
func (l *offsetsLog) measureElections(ctx context.Context, state string, add addFigure) error {
	for range 3 {
		l.leader = nextNode(l.leader)
		order := []int32{l.leader, nextNode(l.leader), nextNode(nextNode(l.leader))}
		moved, err := l.admin.AlterPartitionAssignments(ctx,
			kadm.AlterPartitionAssignmentsReq{offsetsTopic: {0: order}})
		if err = cmp.Or(err, moved.Error()); err != nil {
			return fmt.Errorf("prefer node %d: %w", l.leader, err)
		}
		start := time.Now()
		elected, err := l.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, kadm.TopicsSet{offsetsTopic: {0: {}}})
		if err = cmp.Or(err, elected[offsetsTopic][0].Err); err == nil {
			err = l.awaitCoordinator(ctx, l.leader)
		}
		if err != nil {
			return fmt.Errorf("elect node %d: %w", l.leader, err)
		}
		add("coordinator ready after an election, "+state, "seconds", true, time.Since(start).Seconds())
	}
	size, err := l.size(ctx)
	add("size of the log, "+state, "MB", true, float64(size)/1e6)
	return err
}

// awaitCoordinator waits until one of the nodes returns the last committed offset of a group.
func (l *offsetsLog) awaitCoordinator(ctx context.Context, nodes ...int32) error {
	turn := 0
	return retry(ctx, metadataMinAge, func() error {
		turn++
		req := kmsg.NewPtrOffsetFetchRequest()
		req.Groups = []kmsg.OffsetFetchRequestGroup{{Group: "group-0", MemberEpoch: -1}}
		resp, err := req.RequestWith(ctx, l.client.Broker(int(nodes[turn%len(nodes)])))
		if err != nil {
			return err
		}
		if g := resp.Groups[0]; len(g.Topics) == 0 || g.Topics[0].Partitions[0].Offset != commitRounds {
			return fmt.Errorf("the committed offset is missing: %+v", g)
		}
		return nil
	})
}
