package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sys/unix"
)

// queueLoad is a share group that works off the backlog of one partition. Its members accept each record.
type queueLoad struct {
	consumers int
	work      time.Duration // for each record
	isOrdered bool          // by key; Kafka cannot do that
}

const queueWork = 10 * time.Millisecond

// runRound writes a backlog. Whenever a group has worked it off, a new one begins, until the time is over.
func (q queueLoad) runRound(ctx context.Context, o *options, r round) error {
	backlog := dirtyLog{topic: newTopicName(), records: o.queueRecords}
	if q.work > 0 {
		backlog.records /= 20
	}
	return backlog.withLog(ctx, r.broker, func(l *writtenLog) (err error) {
		unix.Sync()
		var total queueTotal
		endProfile := o.startProfile(ctx, r)
		for i := 0; total.elapsed < r.length && err == nil; i++ {
			g := queueGroup{queueLoad: q, broker: r.broker, log: l, id: fmt.Sprint(l.topic, "-", i)}
			err = g.run(ctx, r.length-total.elapsed, &total)
		}
		r.add("", records.name, false, total.records/total.elapsed.Seconds())
		r.add("", cpuPerRecord, true, total.cpu/max(total.records, 1))
		return errors.Join(err, endProfile())
	})
}

// queueTotal sums up the groups of a round, without the time in which their members join.
type queueTotal struct {
	records, cpu float64
	elapsed      time.Duration
}

// queueGroup is one pass of a queueLoad over its backlog.
type queueGroup struct {
	queueLoad
	broker    *broker
	log       *writtenLog
	id        string
	memberIDs []string
	accepted  atomic.Int64
}

// run consumes for at most length, and adds to total. It fails unless the broker confirms each acknowledgement.
func (g *queueGroup) run(ctx context.Context, length time.Duration, total *queueTotal) (err error) {
	if err := g.configure(ctx); err != nil {
		return err
	}
	members := make([]*kgo.Client, g.consumers)
	for i := range members {
		// The client only sends heartbeats, since it is never polled.
		members[i], err = g.broker.newClient(
			kgo.ShareGroup(g.id), kgo.ConsumeTopics(g.log.topic), kgo.MaxConcurrentFetches(0))
		if err != nil {
			return err
		}
		defer members[i].Close()
	}
	if err := retry(ctx, 100*time.Millisecond, func() error { return g.findMembers(ctx) }); err != nil {
		return err
	}
	before, start := g.broker.readUsage(), time.Now()
	running, stop := context.WithTimeout(ctx, length)
	defer stop()
	done := make(chan error)
	go func() {
		done <- inParallel(len(members), func(i int) error {
			defer stop()
			return g.consume(running, members[i].SeedBrokers()[0], g.memberIDs[i])
		})
	}()
	<-running.Done()
	total.records += float64(g.accepted.Load())
	total.elapsed += time.Since(start)
	total.cpu += g.broker.readUsage().since(before).cpu
	return <-done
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
