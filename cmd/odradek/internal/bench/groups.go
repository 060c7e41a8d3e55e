package bench

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// ConsumerGroup is a consumer group with many members on one topic.
type ConsumerGroup struct {
	Dial             NewClient
	Group            string
	Topic            string
	Partitions       int
	Members          int
	ConsumerProtocol bool // consumer protocol (KIP-848) instead of the classic one

	mu      sync.Mutex
	owned   []int // number of partitions, by member
	clients []*kgo.Client
}

// MeasureRebalance starts all members but one, then the last one. It returns how long it took in
// each case until the partitions were evenly assigned.
func (c *ConsumerGroup) MeasureRebalance(ctx context.Context) (all, last time.Duration, err error) {
	defer c.closeClients()
	start := time.Now()
	for len(c.clients) < c.Members-1 && err == nil {
		err = c.join(ctx)
	}
	if err == nil {
		err = c.awaitBalance(ctx)
	}
	all = time.Since(start)
	if err != nil {
		return all, 0, err
	}
	start = time.Now()
	if err = c.join(ctx); err == nil {
		err = c.awaitBalance(ctx)
	}
	return all, time.Since(start), err
}

func (c *ConsumerGroup) join(ctx context.Context) error {
	c.mu.Lock()
	n := len(c.owned)
	c.owned = append(c.owned, 0)
	c.mu.Unlock()
	change := func(by int) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, _ *kgo.Client, parts map[string][]int32) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.owned[n] += by * len(parts[c.Topic])
		}
	}
	opts := []kgo.Opt{kgo.ConsumerGroup(c.Group), kgo.ConsumeTopics(c.Topic), kgo.DisableAutoCommit(),
		kgo.Balancers(kgo.CooperativeStickyBalancer()), kgo.FetchMaxWait(5 * time.Second),
		kgo.OnPartitionsAssigned(change(1)), kgo.OnPartitionsRevoked(change(-1)), kgo.OnPartitionsLost(change(-1))}
	if c.ConsumerProtocol {
		opts = append(opts, kgo.Balancers(kgo.RangeBalancer()), kgo.ServerSideBalancer())
	}
	cl, err := c.Dial(ctx, opts...)
	if err != nil {
		return err
	}
	c.clients = append(c.clients, cl)
	return nil
}

// awaitBalance waits until all partitions are assigned, and the numbers of partitions per member
// differ by at most one.
func (c *ConsumerGroup) awaitBalance(ctx context.Context) error {
	for {
		sum, minimum, maximum := c.ownedCounts()
		if sum == c.Partitions && maximum-minimum <= 1 {
			return nil
		}
		select {
		case <-time.After(2 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("%d of %d partitions are assigned, %d to %d per member: %w",
				sum, c.Partitions, minimum, maximum, ctx.Err())
		}
	}
}

func (c *ConsumerGroup) ownedCounts() (sum, minimum, maximum int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	minimum = c.Partitions
	for _, n := range c.owned {
		sum, minimum, maximum = sum+n, min(minimum, n), max(maximum, n)
	}
	return sum, minimum, maximum
}

func (c *ConsumerGroup) closeClients() {
	var done sync.WaitGroup
	for _, cl := range c.clients {
		done.Go(cl.CloseAllowingRebalance)
	}
	done.Wait()
}

// commitWorkers is the number of concurrent commits.
const commitWorkers = 64

// CommitIdleGroups creates n groups that have a committed offset and no members, and returns how
// long that took.
func CommitIdleGroups(ctx context.Context, cl *kgo.Client, prefix, topic string, n int) (time.Duration, error) {
	start, adm := time.Now(), kadm.NewClient(cl)
	var offsets kadm.Offsets
	offsets.AddOffset(topic, 0, 1, -1)
	next, failed := make(chan int), make(chan error, commitWorkers)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for range commitWorkers {
		go func() {
			var err error
			for i := range next {
				if err == nil {
					err = adm.CommitAllOffsets(ctx, fmt.Sprintf("%s-%d", prefix, i), offsets)
				}
			}
			failed <- err
		}()
	}
	for i := range n {
		next <- i
	}
	close(next)
	var err error
	for range commitWorkers {
		if e := <-failed; err == nil {
			err = e
		}
	}
	return time.Since(start), err
}
