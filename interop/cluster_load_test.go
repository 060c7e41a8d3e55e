//go:build interop

package interop

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/checker"
	"odradek/torture"
)

// clusterLoad is a session of package torture in a test.
type clusterLoad struct {
	t       *testing.T
	c       *cluster
	session *torture.Session
	topic   string // of the workload log
	parts   int

	stopLibrdkafka func() error // nil if it is not running
}

// startLoad starts idempotent producers with acks=all, and a reader of each partition, on an empty topic.
func (c *cluster) startLoad(topic string) *clusterLoad {
	return c.startLoadWith(torture.Config{Workloads: []string{"log"}, LogTopic: topic})
}

func (c *cluster) startLoadWith(config torture.Config) *clusterLoad {
	c.t.Helper()
	config.Client = append([]kgo.Opt{kgo.SeedBrokers(c.addrs()...)}, c.options...)
	config.Brokers, config.Rate, config.RecoveryTimeout = 1, 2000, 2*awaitTimeout
	config.Strict, config.KeepTopics = true, true
	config.Log = func(text string) { c.t.Log(text) }
	session, err := torture.Start(c.t.Context(), config)
	must(c.t, err)
	c.t.Cleanup(func() { must(c.t, session.Close()) })
	l := &clusterLoad{t: c.t, c: c, session: session, topic: config.LogTopic}
	awaitSuccess(c.t, awaitTimeout, func() error {
		l.parts = len(c.partitions(l.topic))
		if l.parts == 0 {
			return errors.New("no metadata")
		}
		return nil
	})
	return l
}

// noAckedValue stands for an offset without an acknowledged record.
const noAckedValue = math.MaxUint64

// ackedSnapshot returns the acknowledged values by partition and offset.
func (l *clusterLoad) ackedSnapshot() [][]uint64 {
	all := make([][]uint64, l.parts)
	h := l.session.History()
	for id := range checker.ID(h.Len()) {
		op := h.Op(id)
		if op.Kind != checker.ProduceOp || op.Offset == checker.Unknown {
			continue
		}
		values := &all[op.TP.Partition]
		for int64(len(*values)) <= op.Offset {
			*values = append(*values, noAckedValue)
		}
		(*values)[op.Offset] = uint64(op.Records[0].Value)
	}
	return all
}

// awaitAckedRecords waits for n more acknowledgements.
func (l *clusterLoad) awaitAckedRecords(n int) {
	l.t.Helper()
	want := l.session.Successes() + n
	for start := time.Now(); l.session.Successes() < want; time.Sleep(10 * time.Millisecond) {
		if time.Since(start) > awaitTimeout {
			l.t.Fatalf("%d records were not acknowledged within %v: %+v", n, awaitTimeout, l.c.partitions(l.topic))
		}
	}
}

// follow waits until the load succeeds, and carries out faults.
func (l *clusterLoad) follow(f torture.Faults) {
	l.t.Helper()
	must(l.t, l.session.AwaitRecovery(l.t.Context()))
	must(l.t, l.session.Follow(l.t.Context(), f))
}

// finish stops the load, and reads everything. The history must be valid, and no producer may have given up on a
// record of the workload log.
func (l *clusterLoad) finish() *torture.Result {
	l.t.Helper()
	if l.stopLibrdkafka != nil {
		must(l.t, l.stopLibrdkafka())
	}
	r := l.session.Finish(l.t.Context())
	l.t.Log("\n", r)
	if !r.Valid() {
		l.t.Error("the history is not that of a correct cluster")
	}
	for id := range checker.ID(r.History().Len()) {
		op := r.History().Op(id)
		if op.Kind == checker.ProduceOp && op.TP.Topic == l.topic && op.Outcome != checker.OK {
			l.t.Fatalf("a producer gave up: %s", r.History().Describe(id))
		}
	}
	return r
}
