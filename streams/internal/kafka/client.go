package kafka

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

const (
	retryDelay       = 20 * time.Millisecond
	closeTimeout     = 3 * time.Second
	metadataInterval = 15 * time.Second // how long new partitions of an input may go unnoticed
)

// Config configures a Client. See streams.Options.
type Config struct {
	Topology    *core.Topology
	InstanceID  string
	Address     string
	Options     []kgo.Opt
	ExactlyOnce bool
	Standbys    int
	Replicas    int16 // -1 for the broker's default
	Timeout     time.Duration
	Log         *slog.Logger
}

// Client is a core.Client.
type Client struct {
	Config
	ctx    context.Context // ends with the membership; its cause is the reason
	cancel context.CancelCauseFunc
	data   *kgo.Client
	admin  *kadm.Client
	plan   *core.Plan
	purges sync.WaitGroup
	batchLimits
	membership
	producer
}

// Connect returns a client whose calls end with ctx. It must be closed.
func Connect(ctx context.Context, cfg Config) (c *Client, err error) {
	c = &Client{Config: cfg}
	if err := c.loadClientLimit(); err != nil {
		return nil, err
	}
	required := []kgo.Opt{
		kgo.ProducerBatchMaxBytesFn(c.batchBytes),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.StopProducerOnDataLossDetected(),
	}
	if cfg.ExactlyOnce {
		required = append(required, kgo.TransactionalID(c.name()), kgo.TransactionTimeout(cfg.Timeout))
	}
	c.data, err = c.newClient(required...)
	if err != nil {
		return nil, err
	}
	c.admin, c.ends = kadm.NewClient(c.data), core.Offsets{}
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	return c, nil
}

// name returns the transactional id, which is also the client id in the group.
func (c *Client) name() string { return c.Topology.Name + "-" + c.InstanceID }

func (c *Client) newClient(required ...kgo.Opt) (*kgo.Client, error) {
	defaults := []kgo.Opt{
		kgo.ClientID(c.Topology.Name), kgo.DisableClientMetrics(),
		kgo.MetadataMinAge(100 * time.Millisecond), kgo.MetadataMaxAge(metadataInterval),
		kgo.FetchMaxWait(100 * time.Millisecond), kgo.FetchMaxPartitionBytes(128 << 10), kgo.FetchMaxBytes(4 << 20),
		kgo.MaxBufferedRecords(32 << 10), kgo.ProducerLinger(0),
		kgo.ConcurrentTransactionsBackoff(2 * time.Millisecond),
		kgo.RetryBackoffFn(func(tries int) time.Duration { return retryDelay << min(tries, 6) }),
	}
	client, err := kgo.NewClient(slices.Concat(defaults, c.Options, required)...)
	if err != nil {
		return nil, fmt.Errorf("options of the client: %w", err)
	}
	return client, nil
}

// Close aborts an open transaction and leaves the group. If that fails, the broker does both
// after the timeout.
func (c *Client) Close() {
	c.cancel(nil)
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	if err := errors.Join(c.abort(ctx), c.leave(ctx)); err != nil {
		c.Log.Debug("the client did not close cleanly", "error", err)
	}
	c.data.Close()
	c.purges.Wait()
}

// TransientError is a failure that a new Client may not have.
type TransientError struct{ error }

func (e TransientError) Unwrap() error { return e.error }

// permanentErrors need a change of the application or of the cluster's configuration.
var permanentErrors = []error{
	kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed,
	kerr.TransactionalIDAuthorizationFailed, kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism,
	kerr.MessageTooLarge, kerr.RecordListTooLarge, kerr.InvalidRecord, kerr.InvalidTimestamp,
	kerr.InvalidTopicException, kerr.InvalidSessionTimeout, kerr.InvalidTransactionTimeout,
	kerr.InvalidReplicationFactor, kerr.InvalidConfig, kerr.PolicyViolation, kerr.UnsupportedVersion,
}

// failure adds the action to an error, and flags it if it is transient. It returns nil for nil.
func (c *Client) failure(action string, err error) error {
	if err == nil {
		return nil
	}
	if err = fmt.Errorf("%s: %w", action, err); c.ctx.Err() != nil {
		err = context.Cause(c.ctx)
	}
	if isAny(err, permanentErrors...) {
		return err
	}
	return TransientError{err}
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

// retry repeats an attempt until the timeout, while its error is retriable or one of also.
func (c *Client) retry(attempt func() error, also ...error) error {
	for start := time.Now(); ; {
		err := attempt()
		if (!kerr.IsRetriable(err) && !isAny(err, also...)) || time.Since(start) > c.Timeout {
			return err
		}
		select {
		case <-c.ctx.Done():
			return err
		case <-time.After(retryDelay + time.Since(start)/4):
		}
	}
}
