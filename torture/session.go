package torture

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/checker/report"
)

// Run runs the workloads under faults, heals, judges the history, and deletes its topics and groups. When ctx ends,
// it still heals and deletes, and judges what it has recorded. The result is nil if the workloads never ran. An error
// means that the run is incomplete, or that a fault, a topic or a group may be left.
func Run(ctx context.Context, c Config, f Faults) (_ *Result, err error) {
	s, err := Start(ctx, c)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if err := s.AwaitRecovery(ctx); err != nil {
		return nil, cmp.Or(context.Cause(ctx), fmt.Errorf("the cluster does not work even without faults: %w", err))
	}
	err = s.Follow(ctx, f)
	return s.Finish(ctx), errors.Join(err, context.Cause(ctx))
}

// Session is a run in progress. Its methods must not be called concurrently.
type Session struct {
	clients
	admin      *kgo.Client
	brokers    []int32
	workloads  []*workload
	created    []string    // the topics that may exist because of this run
	configured []*workload // those whose groups may have configs
	notes      []string

	leaders leaderWatch // belongs to a client until the clients have stopped

	faults    []Fault
	from, to  int64             // the time of Follow; 0 without it
	anomalies []checker.Anomaly // those that the history does not show
}

// Start creates the topics and starts the workloads. The caller must call Close.
func Start(ctx context.Context, c Config) (_ *Session, err error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	s := &Session{clients: clients{config: c.withDefaults(), history: newRecorder()}}
	s.admin, err = s.config.newClient()
	if err != nil {
		return nil, err
	}
	s.running, s.stop = context.WithCancel(context.Background())
	s.connected, s.abort = context.WithCancel(context.Background())
	if err := s.prepare(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	for _, w := range s.workloads {
		w.interval = max(time.Duration(len(s.workloads))*time.Second/time.Duration(s.config.Rate), time.Microsecond)
		w.kind.start(w)
	}
	s.leaders = leaderWatch{clients: &s.clients, topics: s.topics(), last: map[checker.TP]report.PartitionState{}}
	s.spawn(s.leaders.run)
	return s, nil
}

// Recorder returns the recorder of the history, to which other clients of the topics must add their operations.
func (s *Session) Recorder() *Recorder { return s.history }

// History returns a copy of the history so far.
func (s *Session) History() *checker.History { return s.history.sorted() }

// Successes returns how many records were acknowledged, and offsets and transactions committed, as far as they are
// the purpose of their workload.
func (s *Session) Successes() (n int) {
	for _, w := range s.workloads {
		n += w.progress.count()
	}
	return n
}

func (s *Session) log(format string, args ...any) {
	s.config.Log(fmt.Sprintf("%6.1fs  ", time.Since(s.history.Started).Seconds()) + fmt.Sprintf(format, args...))
}

// AwaitRecovery waits until each workload has succeeded on each partition. If no node has a fault, all brokers must
// then be listed, and all replicas be in sync. It fails after Config.RecoveryTimeout.
func (s *Session) AwaitRecovery(ctx context.Context) error {
	since := s.history.now()
	return s.await(ctx, func(ctx context.Context) error {
		if err := s.checkProgress(since); err != nil || s.hasFault() {
			return err
		}
		return s.checkReplicas(ctx)
	})
}

// await calls check until it succeeds, and returns its last error after Config.RecoveryTimeout. It returns at once
// if the client lacks a permission, or a node has failed.
func (s *Session) await(ctx context.Context, check func(context.Context) error) error {
	for deadline := time.Now().Add(s.config.RecoveryTimeout); ; {
		if err := s.config.Health(); err != nil {
			return err
		}
		err := check(ctx)
		switch {
		case err == nil || (isDenied(err) && s.from == 0): // later on, a broker that starts may lack the ACLs
			return err
		case time.Now().After(deadline):
			return fmt.Errorf("after %v: %w", s.config.RecoveryTimeout, err)
		case !sleep(ctx, retryPause):
			return context.Cause(ctx)
		}
	}
}

func isDenied(err error) bool {
	denials := []error{
		kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.ClusterAuthorizationFailed,
		kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed,
	}
	return slices.ContainsFunc(denials, func(denial error) bool { return errors.Is(err, denial) })
}

func (s *Session) checkProgress(since int64) (err error) {
	for _, w := range s.workloads {
		switch ok, lastErr := w.progress.succeededSince(since); {
		case ok:
		case lastErr == nil:
			err = errors.Join(err, fmt.Errorf("the workload %s makes no progress", w.kind.name))
		default:
			err = errors.Join(err, fmt.Errorf("the workload %s makes no progress: %w", w.kind.name, lastErr))
		}
	}
	return err
}

func (s *Session) topics() (all []string) {
	for _, w := range s.workloads {
		all = append(all, w.topic)
	}
	return all
}

func (s *Session) checkReplicas(ctx context.Context) error {
	metadata, err := s.describe(ctx, s.admin, s.topics()...)
	if err != nil {
		return err
	}
	for _, id := range s.brokers {
		if !slices.ContainsFunc(metadata.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == id }) {
			return fmt.Errorf("broker %d is not in the cluster", id)
		}
	}
	for _, t := range metadata.Topics {
		for _, p := range t.Partitions {
			if p.Leader < 0 || len(p.ISR) < len(p.Replicas) {
				return fmt.Errorf("%s-%d has the leader %d, and the ISR %v of the replicas %v",
					*t.Topic, p.Partition, p.Leader, p.ISR, p.Replicas)
			}
		}
	}
	return nil
}
