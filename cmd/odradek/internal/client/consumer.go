package client

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/java"
)

// subscriber is the common part of Consumer and ShareConsumer.
type subscriber struct {
	config       *Config
	subscription Subscription
	kafka        *kgo.Client
	isConnected  bool
	lastWarning  string
	maxPoll      int // max.poll.records
}

func (c *Config) newSubscriber(s Subscription) subscriber {
	return subscriber{config: c, subscription: s, maxPoll: max(int(c.number("max.poll.records", 500)), 1)}
}

// Consumer consumes like Java's KafkaConsumer. An offset is committed only after the records before it were handled.
type Consumer struct {
	subscriber
	hasUnhandled bool // records were polled that the positions do not include

	autoCommits    bool
	commitInterval time.Duration
	lastCommit     time.Time

	mu          sync.Mutex                          // held during a commit, so that commits stay in order
	positions   map[admin.Partition]kgo.EpochOffset // next offsets to handle, also of partitions that were taken away
	uncommitted map[admin.Partition]kgo.EpochOffset // those to commit
}

// NewConsumer returns a consumer that connects and joins its group in the background.
func (c *Config) NewConsumer(s Subscription) (_ *Consumer, err error) {
	r := &Consumer{
		subscriber:     c.newSubscriber(s),
		positions:      map[admin.Partition]kgo.EpochOffset{},
		uncommitted:    map[admin.Partition]kgo.EpochOffset{},
		autoCommits:    c.isEnabled("enable.auto.commit", true) && s.Partitions == nil,
		commitInterval: c.millis("auto.commit.interval.ms", 5000),
		lastCommit:     time.Now(),
	}
	opts := append(c.fetchOptions(s), kgo.KeepControlRecords())
	opts.addIf(s.Partitions == nil, append(c.groupOptions(), kgo.AdjustFetchOffsetsFn(r.resolveStarts),
		kgo.OnPartitionsAssigned(r.onAssigned), kgo.OnPartitionsRevoked(r.onRevoked),
		kgo.OnPartitionsLost(r.onLost))...)
	r.mu.Lock() // callbacks wait until kafka is set
	defer r.mu.Unlock()
	r.kafka, err = c.newBootstrapClient(opts...)
	return r, err
}

// Poll waits for records, at most limit unless that is negative, and calls handle once. The group does not
// take their partitions away before the next Poll. If there are none until ctx is done, it returns ctx.Err.
func (r *Consumer) Poll(ctx context.Context, limit int, handle func([]*kgo.Record) error) error {
	if limit < 0 || limit > r.maxPoll {
		limit = r.maxPoll
	}
	for err := r.connect(ctx); ; {
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
		}
		fetched := r.fetch(ctx, limit)
		records := slices.DeleteFunc(fetched.Records(), func(x *kgo.Record) bool { return x.Attrs.IsControl() })
		if len(records) > 0 {
			if err := handle(records); err != nil {
				r.hasUnhandled = true
				return err
			}
		}
		r.advance(fetched)
		if err = r.fatalError(fetched); len(records) > 0 {
			return err
		}
	}
}

func (r *subscriber) connect(ctx context.Context) (err error) {
	if r.isConnected {
		return nil
	}
	_, err = r.config.awaitBootstrap(ctx, r.kafka)
	r.isConnected = err == nil
	if r.isConnected && r.subscription.Topic != "" {
		_, err := cluster.FindTopic(ctx, r.kafka, r.subscription.Topic, false, cluster.AnyPartition)
		if errors.Is(err, kerr.UnknownTopicOrPartition) {
			r.config.warnOfMissing(r.subscription.Topic)
		}
	}
	return err
}

// warn leaves out repetitions.
func (r *subscriber) warn(text string) {
	if text != r.lastWarning {
		r.config.Warn(text)
	}
	r.lastWarning = text
}

// fetch commits if that is due, and waits for records until the next commit.
func (r *Consumer) fetch(ctx context.Context, limit int) kgo.Fetches {
	if time.Since(r.lastCommit) >= r.commitInterval {
		r.lastCommit = time.Now()
		r.autoCommit()
	}
	r.kafka.AllowRebalance()
	ctx, cancel := context.WithTimeout(ctx, max(r.commitInterval, retryInterval))
	defer cancel()
	return r.kafka.PollRecords(ctx, limit)
}

// fatalError returns the first error from which the client does not recover. The others are warnings.
func (r *subscriber) fatalError(fetched kgo.Fetches) error {
	for _, e := range fetched.Errors() {
		switch {
		case errors.Is(e.Err, context.DeadlineExceeded) || errors.Is(e.Err, context.Canceled):
		case isRecoverable(e.Err):
			r.warn(strings.TrimPrefix(e.Topic+": "+e.Err.Error(), ": "))
		default:
			return java.Convert(e.Err)
		}
	}
	return nil
}

func isRecoverable(err error) bool {
	if code, ok := errors.AsType[*kerr.Error](err); ok {
		rejoins := []*kerr.Error{
			kerr.UnknownMemberID, kerr.IllegalGeneration, kerr.RebalanceInProgress, kerr.FencedMemberEpoch,
			kerr.StaleMemberEpoch,
		}
		return (code.Retriable && code != kerr.CorruptMessage) || slices.Contains(rejoins, code)
	}
	return errors.As(err, new(*kgo.ErrGroupSession)) || errors.As(err, new(*kgo.ErrDataLoss)) ||
		errors.As(err, new(net.Error)) || errors.Is(err, io.EOF)
}

// closeTimeout bounds each commit, and leaving the group.
const closeTimeout = 10 * time.Second

// Close commits, if enable.auto.commit is true, and leaves the group.
func (r *Consumer) Close() {
	if r.autoCommits && !r.hasUnhandled {
		r.skipMarkers()
	}
	r.autoCommit()
	r.kafka.AllowRebalance()
	r.leave()
}

func (r *subscriber) leave() {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	// otherwise Close would go on waiting for the coordinator
	if r.kafka.LeaveGroupContext(ctx) == nil || ctx.Err() == nil {
		r.kafka.Close()
	}
}
