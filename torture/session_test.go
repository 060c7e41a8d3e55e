package torture

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

var length = flag.Duration("for", time.Second, "how long TestKfakeIsValid runs")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fake is a cluster of franz-go's kfake, and a nemesis that records its calls. Tests make it misbehave.
type fake struct {
	*kfake.Cluster
	t        *testing.T
	config   Config
	calls    []string
	hasFault atomic.Bool
	onInject func() error
}

func startFake(t *testing.T, workloads string, opts ...kfake.Opt) *fake {
	t.Parallel()
	c, err := kfake.NewCluster(append(opts, kfake.SeedTopics(1, "production"))...)
	must(t, err)
	t.Cleanup(c.Close)
	return &fake{Cluster: c, t: t, onInject: func() error { return nil }, config: Config{
		Client: []kgo.Opt{kgo.SeedBrokers(c.ListenAddrs()...)}, Workloads: strings.Fields(workloads), Brokers: 3,
		RequestTimeout: 30 * time.Second, // a timeout could discard the one response that a test has changed
	}}
}

func (f *fake) Inject(_ context.Context, kind string, nodes []int32) error {
	f.calls = append(f.calls, Step{Verb: kind, Nodes: nodes}.String())
	f.hasFault.Store(true)
	return f.onInject()
}

func (f *fake) Heal(_ context.Context, _ string, node int32) error {
	f.calls = append(f.calls, fmt.Sprint("heal ", node))
	f.hasFault.Store(false)
	return nil
}

// intercept passes requests to change. A response that it returns replaces the work of the broker.
func intercept[R kmsg.Request](f *fake, change func(R) kmsg.Response) {
	f.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		if r, ok := req.(R); ok {
			resp := change(r)
			return resp, nil, resp != nil
		}
		return nil, nil, false
	})
}

func (f *fake) follow(ctx context.Context, text string) (*Result, error) {
	plan, err := ParsePlan(text)
	must(f.t, err)
	return Run(ctx, f.config, Faults{Nemesis: f, Plan: plan})
}

func (f *fake) expectAnomaly(name, plan string) {
	f.t.Helper()
	r, err := f.follow(f.t.Context(), plan)
	must(f.t, err)
	if r.Count(name) == 0 {
		f.t.Errorf("no %s in:\n%v", name, r)
	}
	f.expectNothingLeft()
}

func (f *fake) expectNothingLeft() {
	f.t.Helper()
	cl, err := kgo.NewClient(f.config.Client...)
	must(f.t, err)
	defer cl.Close()
	topics, err := kadm.NewClient(cl).ListTopics(f.t.Context())
	must(f.t, err)
	groups, err := kadm.NewClient(cl).ListGroups(f.t.Context())
	must(f.t, err)
	if !slices.Equal(topics.Names(), []string{"production"}) || len(groups) > 0 {
		f.t.Errorf("left are the topics %v and the groups %v", topics.Names(), groups.Groups())
	}
}

func TestKfakeIsValid(t *testing.T) {
	f := startFake(t, "")
	start := time.Now()
	// A busy machine may stall the process for all of the wait. Each recover waits until all workloads have succeeded.
	r, err := f.follow(t.Context(), fmt.Sprintf("recover; wait %v; recover", *length))
	must(t, err)
	t.Log("\n", r)
	if !r.Valid() || len(r.Workloads) != len(workloadKinds)-1 || r.Stats.Windows == 0 { // it lacks key order
		t.Error("not all workloads were valid, or Porcupine did not run")
	}
	// Six plain producers send their first record at once, and the last transactions are completed without pauses.
	const burst = 6 + 2*transactionalProducers*maxTransactionRecords
	if limit := 200*time.Since(start).Seconds() + burst; float64(r.Stats.Produces) > limit || len(f.calls) > 0 {
		t.Errorf("%d records exceed the rate, or there were the faults %v", r.Stats.Produces, f.calls)
	}
	f.expectNothingLeft()
}

func TestWorkloadsThatTheBrokerDoesNotOfferAreSkipped(t *testing.T) {
	f := startFake(t, "classic consumer transactions", kfake.MaxVersions(kversion.V2_1_0()))
	r, err := f.follow(t.Context(), "recover")
	must(t, err)
	if !r.Valid() || !strings.Contains(r.String(), "skipped the workload consumer: not every broker offers") {
		t.Error(r)
	}
	if !strings.Contains(r.String(), "note: transactions have no offsets") {
		t.Error(r)
	}
}

// produceResponse returns a response with this error code, and offset 0, for all partitions.
func produceResponse(req *kmsg.ProduceRequest, code int16) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.ProduceResponse)
	for _, t := range req.Topics {
		topic := kmsg.ProduceResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			partition := kmsg.NewProduceResponseTopicPartition()
			partition.Partition, partition.ErrorCode = p.Partition, code
			topic.Partitions = append(topic.Partitions, partition)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

func TestARecordThatIsAcknowledgedButNotStoredIsFound(t *testing.T) {
	f := startFake(t, "log")
	var requests atomic.Int32
	intercept(f, func(req *kmsg.ProduceRequest) kmsg.Response {
		if requests.Add(1) == 1 {
			return produceResponse(req, 0)
		}
		return nil
	})
	f.expectAnomaly("inconsistent-offsets", "recover")
}

func TestAnAbortThatCommitsIsFound(t *testing.T) {
	f := startFake(t, "transactions")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	intercept(f, func(req *kmsg.EndTxnRequest) kmsg.Response {
		if !req.Commit {
			cancel()
		}
		req.Commit = true
		return nil
	})
	f.onInject = func() error {
		<-ctx.Done()
		return nil
	}
	f.expectAnomaly("failed-read", "await-abort 0")
}

func TestOffsetsThatAreNotReturnedAreFound(t *testing.T) {
	for _, workload := range []string{classicWorkload, consumerWorkload} {
		t.Run(workload, func(t *testing.T) {
			f := startFake(t, workload)
			f.config.Rate = 5 // each turn of a member is then long enough for a heartbeat
			intercept(f, func(req *kmsg.OffsetCommitRequest) kmsg.Response {
				req.Topics[0].Partitions[0].Offset = 0
				return nil
			})
			f.expectAnomaly("phantom-commit", "recover")
		})
	}
}

func TestOneCommitThatIsAcknowledgedButNotStoredIsFound(t *testing.T) {
	for _, workload := range []string{classicWorkload, consumerWorkload} {
		t.Run(workload, func(t *testing.T) {
			f := startFake(t, workload)
			var requests atomic.Int32
			intercept(f, func(req *kmsg.OffsetCommitRequest) kmsg.Response {
				if requests.Add(1) > 1 {
					return nil
				}
				topic, resp := req.Topics[0], req.ResponseKind().(*kmsg.OffsetCommitResponse)
				resp.Topics = []kmsg.OffsetCommitResponseTopic{{
					Topic: topic.Topic, TopicID: topic.TopicID,
					Partitions: []kmsg.OffsetCommitResponseTopicPartition{{Partition: topic.Partitions[0].Partition}},
				}}
				return resp
			})
			f.expectAnomaly("committed-vanished", "recover")
		})
	}
}

// refuseWrites lets the brokers refuse all records while they have a fault.
func (f *fake) refuseWrites() {
	intercept(f, func(req *kmsg.ProduceRequest) kmsg.Response {
		if f.hasFault.Load() {
			return produceResponse(req, kerr.NotEnoughReplicas.Code)
		}
		return nil
	})
}

func TestUnavailabilityIsMeasuredForEachFault(t *testing.T) {
	f := startFake(t, "log")
	f.refuseWrites()
	r, err := f.follow(t.Context(), "refuse 1; wait 2s; heal 1; recover; refuse 2; heal 2")
	must(t, err)
	if !r.Valid() && r.Count(tooLittleProgress) == 0 {
		t.Error(r)
	}
	if got := r.Faults[0].Unavailable["log"]; got < time.Second || got > r.Faults[1].From-r.Faults[0].From {
		t.Error(r)
	}
}

func TestAClusterThatDoesNotRecoverIsInvalidAndGetsNoMoreFaults(t *testing.T) {
	f := startFake(t, "log")
	f.config.Health = func() error {
		if len(f.calls) > 0 {
			return errors.New("node 1 has exited")
		}
		return nil
	}
	f.expectAnomaly(notRecovered, "kill 1; heal 1; recover; kill 2")
	if !slices.Equal(f.calls, []string{"kill 1", "heal 1"}) {
		t.Error(f.calls)
	}
}

func TestARunThatIsTooShortForItsFaultsSaysSo(t *testing.T) {
	f := startFake(t, "log")
	faults := Faults{Nemesis: f, For: time.Millisecond, Kinds: []string{"kill"}, MaxLength: time.Hour}
	r, err := Run(t.Context(), f.config, faults)
	must(t, err)
	if !strings.Contains(r.String(), "note: the fault kill was not tested") {
		t.Error(r)
	}
}

func TestARunWithoutKindsOfFaultsOnlyWaits(t *testing.T) {
	steps := slices.Collect(Faults{For: time.Minute}.steps([]int32{0, 1, 2}))
	if len(steps) != 1 || steps[0].Verb != waitVerb || steps[0].Wait != time.Minute {
		t.Error(steps)
	}
}

func TestARunWithoutSuccessIsInvalid(t *testing.T) {
	w := &workload{kind: workloadKinds[0], progress: newProgress(1), interval: time.Millisecond}
	s := &Session{workloads: []*workload{w}, from: 1, to: int64(time.Minute)}
	w.progress.series[0] = []int64{1e9, 2e9, 3e9, 61e9, 62e9, 63e9, 64e9}
	s.checkActivity()
	w.progress.series[0] = []int64{1e9, 2e9, 3e9, 10e9, 20e9, 30e9, 40e9}
	s.checkActivity()
	if len(s.anomalies) != 1 || !strings.Contains(s.anomalies[0].Detail, "only 5 %") {
		t.Error(s.anomalies)
	}
}

func TestAFaultThatFailsIsHealed(t *testing.T) {
	f := startFake(t, "log")
	f.onInject = func() error { return errors.New("no such pod") }
	_, err := f.follow(t.Context(), "kill 0,2; wait 1h")
	if err == nil || !slices.Equal(f.calls, []string{"kill 0,2", "heal 0", "heal 2"}) {
		t.Errorf("%v, after %v", err, f.calls)
	}
	f.expectNothingLeft()
}

func TestAMissingPermissionEndsTheRunAtOnce(t *testing.T) {
	f := startFake(t, "log")
	f.config.RecoveryTimeout = time.Hour
	intercept(f, func(req *kmsg.ProduceRequest) kmsg.Response {
		return produceResponse(req, kerr.TopicAuthorizationFailed.Code)
	})
	if r, err := f.follow(t.Context(), "kill 1"); r != nil || !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("%v, %v", r, err)
	}
	f.expectNothingLeft()
}
