package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// These topics last for the whole run.
const (
	tieredTopic    = "lasting-tiered"
	compactedTopic = "lasting-compacted"
)

const (
	visitInterval = 5 * time.Second
	visitTimeout  = 90 * time.Second // outlasts the session of the last member of a lasting group
)

// createLastingTopics also sets a default quota that is never reached, so that the nodes measure each client id.
func createLastingTopics(ctx context.Context, seeds kgo.Opt) error {
	admin, err := kadm.NewOptClient(seeds, kgo.RetryTimeout(recoveryTimeout))
	if err != nil {
		return err
	}
	defer admin.Close()
	_, tieredErr := admin.CreateTopic(ctx, nodeCount, nodeCount, map[string]*string{
		"remote.storage.enable": new("true"), "segment.ms": new("30000"),
		"local.retention.ms": new("30000"), "retention.ms": new("180000"),
	}, tieredTopic)
	_, compactedErr := admin.CreateTopic(ctx, nodeCount, nodeCount,
		map[string]*string{"cleanup.policy": new("compact")}, compactedTopic)
	return errors.Join(tieredErr, compactedErr, alterQuota(ctx, admin, nil, false))
}

// alterQuota sets or removes the quotas of a client id, or the default ones if that is nil.
func alterQuota(ctx context.Context, admin *kadm.Client, clientID *string, remove bool) error {
	entry := kadm.AlterClientQuotaEntry{Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: clientID}}}
	for _, key := range []string{"producer_byte_rate", "consumer_byte_rate", "request_percentage"} {
		entry.Ops = append(entry.Ops, kadm.AlterClientQuotaOp{Key: key, Value: 1e9, Remove: remove})
	}
	results, err := admin.AlterClientQuotas(ctx, []kadm.AlterClientQuotaEntry{entry})
	for _, result := range results {
		err = errors.Join(err, result.Err)
	}
	return err
}

// visitor is a kind of client that works for a moment under a new name, and then vanishes as in a crash. The nodes
// must expire what it leaves behind.
type visitor struct {
	options func(name string) []kgo.Opt
	work    func(ctx context.Context, cl *kgo.Client, name string) error
}

var visitors = []visitor{
	{func(string) []kgo.Opt { return nil }, produceWithQuota},
	{transactionalOptions, leaveTransactionOpen},
	{classicGroupOptions, consumeAndCommit},
	{consumerGroupOptions, consumeAndCommit},
	{shareGroupOptions, consume},
}

// runVisitors starts all kinds of visitors in turn, until ctx ends.
func runVisitors(ctx context.Context, seeds kgo.Opt, samples *sampleWriter) {
	var all sync.WaitGroup
	defer all.Wait()
	count := 0
	repeat(ctx, visitInterval, func() {
		count++
		v, name := visitors[count%len(visitors)], fmt.Sprint("visitor-", count)
		all.Go(func() {
			switch err := v.visit(ctx, seeds, name); {
			case err == nil:
				samples.add(noNode, visit, 1)
			case ctx.Err() == nil:
				samples.add(noNode, failedVisit, 1)
				log.Printf("%s has failed, as is normal at a fault: %v", name, err)
			}
		})
	})
}

func (v visitor) visit(ctx context.Context, seeds kgo.Opt, name string) error {
	ctx, crash := context.WithTimeout(ctx, visitTimeout)
	defer crash()
	cl, err := kgo.NewClient(append(v.options(name), seeds, kgo.ClientID(name), kgo.WithContext(ctx))...)
	if err != nil {
		return err
	}
	err = v.work(ctx, cl, name)
	crash() // so that Close cannot leave a group or end a session
	cl.Close()
	return err
}

func produceWithQuota(ctx context.Context, cl *kgo.Client, name string) error {
	admin := kadm.NewClient(cl)
	return errors.Join(
		alterQuota(ctx, admin, &name, false),
		produce(ctx, cl, name),
		alterQuota(ctx, admin, &name, true),
	)
}

// produce writes to both lasting topics. Its key in the compacted one is new, and is deleted at once.
func produce(ctx context.Context, cl *kgo.Client, name string) error {
	key := []byte(name)
	return cl.ProduceSync(ctx,
		&kgo.Record{Topic: tieredTopic, Key: key, Value: key},
		&kgo.Record{Topic: compactedTopic, Key: key, Value: key},
		&kgo.Record{Topic: compactedTopic, Key: key},
	).FirstErr()
}

func transactionalOptions(name string) []kgo.Opt {
	return []kgo.Opt{kgo.TransactionalID(name), kgo.TransactionTimeout(5 * time.Second)}
}

func leaveTransactionOpen(ctx context.Context, cl *kgo.Client, name string) error {
	if err := cl.BeginTransaction(); err != nil {
		return err
	}
	return produce(ctx, cl, name)
}

// classicGroupOptions make a new group, which begins with records that only the store has.
func classicGroupOptions(name string) []kgo.Opt {
	return []kgo.Opt{kgo.ConsumerGroup(name), kgo.ConsumeTopics(tieredTopic), kgo.DisableAutoCommit()}
}

func consumerGroupOptions(name string) []kgo.Opt {
	return append(classicGroupOptions(name), kgo.ServerSideBalancer())
}

// shareGroupOptions make a member of a lasting group, because share groups do not expire.
func shareGroupOptions(string) []kgo.Opt {
	return []kgo.Opt{kgo.ShareGroup("lasting-share"), kgo.ConsumeTopics(tieredTopic)}
}

func consume(ctx context.Context, cl *kgo.Client, _ string) error { return cl.PollFetches(ctx).Err() }

func consumeAndCommit(ctx context.Context, cl *kgo.Client, name string) error {
	if err := consume(ctx, cl, name); err != nil {
		return err
	}
	return cl.CommitUncommittedOffsets(ctx)
}
