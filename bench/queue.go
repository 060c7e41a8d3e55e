package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sys/unix"
)

// queues measures share groups that work off the backlog of one partition. Its properties let them start soon.
var queues = separateMeasurement{"share group", 1, map[string]string{
	"share.coordinator.state.topic.replication.factor": "1",
	"share.coordinator.state.topic.min.isr":            "1",
	"group.share.min.heartbeat.interval.ms":            "500",
	"group.share.heartbeat.interval.ms":                "500",
	"group.share.assignment.interval.ms":               "0",
}, (*options).measureQueues}

// queueLoad is a share group whose members accept each record.
type queueLoad struct {
	name      string
	consumers int
	work      time.Duration // for each record
	isOrdered bool          // by key; Kafka cannot do that
}

var queueLoads = []queueLoad{
	{"1 consumer", 1, 0, false},
	{"10 consumers", 10, 0, false},
	{"10 consumers, key order", 10, 0, true},
	{"100 consumers", 100, 0, false},
	{"10 ms of work, 1 consumer", 1, 10 * time.Millisecond, false},
	{"10 ms of work, 100 consumers", 100, 10 * time.Millisecond, false},
	{"10 ms of work, 100 consumers, key order", 100, 10 * time.Millisecond, true},
}

// measureQueues runs each load with a new group in each round. A JVM first gets rounds that are not reported.
func (o *options) measureQueues(ctx context.Context, b *broker, add addFigure) error {
	first := 0
	if b.isCold {
		first = -min(o.rounds, 2)
	}
	return dirtyLog{topic: "queue", records: o.queueRecords}.withLog(ctx, b, func(l *writtenLog) error {
		unix.Sync()
		for round := first; round < o.rounds; round++ {
			for i, load := range queueLoads {
				if load.isOrdered && strings.HasPrefix(b.name, "kafka") {
					continue
				}
				g := queueGroup{queueLoad: load, broker: b, log: l, id: fmt.Sprint("queue-", i, "-", round)}
				rate, cpu, err := g.measure(ctx, o)
				if err != nil {
					return fmt.Errorf("%s: %w", load.name, err)
				}
				if round >= 0 {
					add(load.name, "records/s", false, rate)
					add(load.name, "CPU µs/record", true, cpu)
				}
			}
		}
		return nil
	})
}

// queueGroup is one round of a queueLoad.
type queueGroup struct {
	queueLoad
	broker    *broker
	log       *writtenLog
	id        string
	memberIDs []string
	accepted  atomic.Int64
}

// measure returns records per second, and the broker's microseconds per record. It ends early if the
// backlog runs out, and fails unless the broker confirms each acknowledgement.
func (g *queueGroup) measure(ctx context.Context, o *options) (rate, cpu float64, err error) {
	if err := g.configure(ctx); err != nil {
		return 0, 0, err
	}
	members := make([]*kgo.Client, g.consumers)
	for i := range members {
		// The client only sends heartbeats, since it is never polled.
		members[i], err = g.broker.newClient(
			kgo.ShareGroup(g.id), kgo.ConsumeTopics(g.log.topic), kgo.MaxConcurrentFetches(0))
		if err != nil {
			return 0, 0, err
		}
		defer members[i].Close()
	}
	if err := retry(ctx, 100*time.Millisecond, func() error { return g.findMembers(ctx) }); err != nil {
		return 0, 0, err
	}
	endProfile := o.startProfile(ctx, measurement{name: "share group, " + g.name, timed: true}, g.broker)
	before, start := g.broker.readUsage(), time.Now()
	running, stop := context.WithTimeout(ctx, o.duration)
	defer stop()
	done := make(chan error)
	go func() {
		done <- inParallel(len(members), func(i int) error {
			defer stop()
			return g.consume(running, members[i].SeedBrokers()[0], g.memberIDs[i])
		})
	}()
	<-running.Done()
	count, elapsed, after := float64(g.accepted.Load()), time.Since(start), g.broker.readUsage()
	err = errors.Join(<-done, endProfile())
	return count / elapsed.Seconds(), (after.CPU - before.CPU) / max(count, 1), err
}

func (g *queueGroup) configure(ctx context.Context) error {
	type config = kmsg.IncrementalAlterConfigsRequestResourceConfig
	configs := []config{{Name: "share.auto.offset.reset", Value: new("earliest")}}
	if g.isOrdered {
		configs = append(configs, config{Name: "odradek.share.ordering", Value: new("key")})
	}
	req := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: g.id, Configs: configs},
	}}
	resp, err := req.RequestWith(ctx, g.log.client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Resources[0].ErrorCode)
}

// findMembers sets memberIDs. It fails until all members have the partition.
func (g *queueGroup) findMembers(ctx context.Context) error {
	described, err := kadm.NewClient(g.log.client).DescribeShareGroups(ctx, g.id)
	g.memberIDs = nil
	for _, m := range described[g.id].Members {
		if len(m.Assignment) > 0 {
			g.memberIDs = append(g.memberIDs, m.MemberID)
		}
	}
	if len(g.memberIDs) < g.consumers {
		return cmp.Or(err, described.Error(), errors.New("not all members have the partition"))
	}
	return nil
}

// consume accepts records with the next fetch, as Java's client does. franz-go may fetch before it
// acknowledges, and then waits for locks that it holds itself.
func (g *queueGroup) consume(ctx context.Context, leader *kgo.Broker, member string) error {
	req := g.newFetch(member)
	pending := &req.Topics[0].Partitions[0].AcknowledgementBatches
	for ; ; req.ShareSessionEpoch++ {
		isLast := ctx.Err() != nil || g.accepted.Load() >= g.log.probe
		if isLast {
			req.MaxWaitMillis = 0
		}
		acquired, err := acquire(context.WithoutCancel(ctx), leader, req)
		if err != nil || isLast {
			return err
		}
		*pending = nil
		for _, r := range acquired {
			for range r.LastOffset - r.FirstOffset + 1 {
				time.Sleep(g.work)
				g.accepted.Add(1)
			}
			*pending = append(*pending, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{
				FirstOffset: r.FirstOffset, LastOffset: r.LastOffset, AcknowledgeTypes: []int8{int8(kgo.AckAccept)},
			})
		}
	}
}

// newFetch returns a request with the defaults of kafka-share-consumer-perf-test. With work it takes at most
// 10 records, so that 100 members fit into the 2,000 locks of a partition.
func (g *queueGroup) newFetch(member string) *kmsg.ShareFetchRequest {
	const recordLimit = 1
	req := &kmsg.ShareFetchRequest{
		GroupID: &g.id, MemberID: &member, MaxWaitMillis: 500, MinBytes: 1, MaxBytes: 1 << 20,
		MaxRecords: 500, BatchSize: 500,
		Topics: []kmsg.ShareFetchRequestTopic{
			{TopicID: g.log.id, Partitions: make([]kmsg.ShareFetchRequestTopicPartition, 1)},
		},
	}
	if g.work > 0 {
		req.MaxRecords, req.BatchSize, req.ShareAcquireMode = 10, 10, recordLimit
	}
	return req
}

func acquire(
	ctx context.Context, leader *kgo.Broker, req *kmsg.ShareFetchRequest,
) ([]kmsg.ShareFetchResponseTopicPartitionAcquiredRecord, error) {
	resp, err := req.RequestWith(ctx, leader)
	if err != nil {
		return nil, err
	}
	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return nil, kerr.ErrorForCode(resp.ErrorCode)
	}
	p := resp.Topics[0].Partitions[0]
	return p.AcquiredRecords, kerr.ErrorForCode(cmp.Or(resp.ErrorCode, p.AcknowledgeErrorCode, p.ErrorCode))
}
