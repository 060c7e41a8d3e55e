//go:build interop

package interop

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/torture/local"
)

const tieredTopic = "tiered" // has one partition

func TestATieredTopicSurvivesKillsAndTheLossOfAllNodes(t *testing.T) {
	requireProgram(t, "weed")
	store, err := local.StartSeaweedFS(t.Context(), t.TempDir())
	must(t, err)
	t.Cleanup(store.Kill)
	for name, value := range store.Env {
		t.Setenv(name, value)
	}
	c := startCluster(t, 3, slices.Concat(fastFailureDetection, []string{
		"odradek.remote.url=" + store.URL, "odradek.remote.timeout.ms=5000", "odradek.remote.delete.delay.ms=2000",
		"remote.log.manager.task.interval.ms=200", "odradek.remote.upload.interval.ms=500",
		"log.retention.check.interval.ms=200",
		"offsets.topic.num.partitions=4", "transaction.state.log.num.partitions=4",
	})...)
	must(t, c.runCommand("topic create "+tieredTopic+" --partitions 1 --replication-factor 3 "+
		"--config min.insync.replicas=2 --config remote.storage.enable=true --config retention.ms=-1 "+
		"--config local.retention.ms=500 --config internal.segment.bytes=16384 -b"))

	load := c.startTieredLoad()
	for _, victims := range [][]*server{c.nodes[:1], c.nodes[1:2], c.nodes[2:], c.nodes} {
		load.awaitRounds()
		c.awaitTrimmed(load.end.Load())
		store.Kill()
		load.awaitRounds() // producers do not need the store
		must(t, store.Start(t.Context()))
		for _, s := range victims {
			s.kill9()
		}
		c.startStopped()
	}
	load.awaitRounds()
	load.stop()
	c.awaitTrimmed(load.end.Load())
	c.checkTiered("after the kills", load.visible)

	destroy(c.nodes...)
	store.Kill()
	must(t, store.Start(t.Context()))
	t.Log(c.nodes[0].runRecover("--from", store.URL))
	c.startStopped()
	c.checkTiered("after the restore", load.visible)
}

// tieredLoad interleaves the records of an idempotent producer with committed and aborted transactions.
type tieredLoad struct {
	t       *testing.T
	stop    func() // finishes the current round
	rounds  atomic.Int64
	end     atomic.Int64 // the offset after the last acknowledged record
	visible []string     // what read_committed must return; may be read after stop
}

// consoleLine returns a record as Kafka's console consumer prints it with print.offset.
func consoleLine(r *kgo.Record) string { return fmt.Sprintf("Offset:%d\t%s", r.Offset, r.Value) }

func (c *cluster) startTieredLoad() *tieredLoad {
	c.options = append(c.options, kgo.RequestRetries(10_000), kgo.RetryTimeout(awaitTimeout), kgo.ProducerLinger(0))
	plain := c.client(kgo.DefaultProduceTopic(tieredTopic))
	transactional := c.transactionalProducer(tieredTopic, "tiered", 2*awaitTimeout)
	l := &tieredLoad{t: c.t}
	var isStopped atomic.Bool
	var running sync.WaitGroup
	running.Go(func() {
		for !isStopped.Load() {
			if err := l.runRound(plain, transactional); err != nil {
				c.t.Errorf("round %d of the load: %v", l.rounds.Load(), err)
				return
			}
		}
	})
	l.stop = func() {
		isStopped.Store(true)
		running.Wait()
	}
	c.t.Cleanup(l.stop)
	return l
}

func (l *tieredLoad) runRound(plain, transactional *kgo.Client) error {
	ctx, cancel := context.WithTimeout(l.t.Context(), awaitTimeout)
	defer cancel()
	round := l.rounds.Add(1)
	commits := round%3 != 0
	if err := transactional.BeginTransaction(); err != nil {
		return err
	}
	for i, cl := range []*kgo.Client{transactional, plain, transactional, plain} {
		r := kgo.StringRecord(fmt.Sprintf("%d-%d-%s", round, i, strings.Repeat("x", 200)))
		if err := cl.ProduceSync(ctx, r).FirstErr(); err != nil {
			return err
		}
		l.end.Store(r.Offset + 1)
		if commits || cl == plain {
			l.visible = append(l.visible, consoleLine(r))
		}
	}
	return transactional.EndTransaction(ctx, kgo.TransactionEndTry(commits))
}

// awaitRounds waits for enough rounds to fill several segments.
func (l *tieredLoad) awaitRounds() {
	l.t.Helper()
	want := l.rounds.Load() + 50
	awaitSuccess(l.t, awaitTimeout, func() error {
		if got := l.rounds.Load(); got < want {
			return fmt.Errorf("the load is in round %d, want %d", got, want)
		}
		return nil
	})
}

// awaitTrimmed waits until no node has a segment file that begins below an offset.
func (c *cluster) awaitTrimmed(offset int64) {
	c.t.Helper()
	c.eventually(func(ctx context.Context) error {
		for _, s := range c.nodes {
			dir := filepath.Join(s.data, tieredTopic+"-0")
			names, err := filepath.Glob(filepath.Join(dir, "*.log"))
			must(c.t, err)
			if len(names) == 0 || filepath.Base(names[0]) < fmt.Sprintf("%020d.log", offset) {
				return fmt.Errorf("node %d is not trimmed to offset %d: %v", s.id, offset, names[:min(len(names), 3)])
			}
		}
		starts, err := c.admin.ListLocalLogStartOffsets(ctx, tieredTopic)
		if start := starts[tieredTopic][0]; err == nil && start.Offset < offset {
			return fmt.Errorf("the local log begins below offset %d: %+v", offset, start)
		}
		return err
	})
}

// checkTiered compares the offsets and values that franz-go and the Java client get with read_committed.
func (c *cluster) checkTiered(when string, want []string) {
	c.t.Run("franz-go "+when, func(t *testing.T) {
		cl := c.client(kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ConsumeTopics(tieredTopic))
		defer cl.Close()
		var got []string
		for ctx := testContext(t); len(got) < len(want); {
			for _, r := range pollRecords(t, ctx, cl) {
				got = append(got, consoleLine(r))
			}
		}
		if !slices.Equal(got, want) {
			t.Error(firstDifference(got, want))
		}
		t.Logf("%d records", len(got))
	})
	c.t.Run("Java "+when, func(t *testing.T) {
		out := tool(t, "", "consumer.ConsoleConsumer", "--bootstrap-server", strings.Join(c.addrs(), ","),
			"--topic", tieredTopic, "--partition", "0", "--offset", "earliest", "--isolation-level", "read_committed",
			"--formatter-property", "print.offset=true", "--max-messages", fmt.Sprint(len(want)))
		if got := strings.Split(strings.TrimSpace(out), "\n"); !slices.Equal(got, want) {
			t.Error(firstDifference(got, want))
		}
	})
}
