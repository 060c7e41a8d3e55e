//go:build interop

package interop

import (
	"context"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// transactionalIDs is the number of transactional ids of each group. It is larger than the number of
// members, so that some transactions end by their timeout, and others because their id is used again.
const transactionalIDs = 4

const transactionTimeout = 10 * time.Second

// commitInterval is the pause between the transactions of a franz-go member that has caught up.
const commitInterval = 100 * time.Millisecond

var copiersStarted atomic.Int64

// nextTransactionalID returns a transactional id for a new member. An older member that still uses it is
// fenced.
func (g *testGroup) nextTransactionalID() string {
	return fmt.Sprintf("%s-%d", g.name, copiersStarted.Add(1)%transactionalIDs)
}

// copierTypes returns the types of members that copy a topic and can run on this machine.
func copierTypes(t *testing.T) (all []memberType) {
	all = []memberType{
		{"franz-classic", startFranzCopier(kgo.Balancers(kgo.CooperativeStickyBalancer()))},
		{"franz-consumer", startFranzCopier(kgo.Balancers(kgo.RangeBalancer()), kgo.ServerSideBalancer())},
	}
	add := func(name string, get func() (string, error), args func(tool string, g *testGroup) []string) {
		tool, err := get()
		if err != nil {
			t.Logf("SKIP: copies of %s: %v", name, err)
			return
		}
		all = append(all,
			memberType{name, func(t *testing.T, g *testGroup) member { return startProgram(t, g, args(tool, g)) }})
	}
	add("librdkafka", python, func(tool string, g *testGroup) []string {
		return []string{
			tool, filepath.Join("python", "client.py"), "copy", g.addrs, g.topic, g.name, g.name + copySuffix,
			g.nextTransactionalID(),
		}
	})
	add("java", javaClient, func(classes string, g *testGroup) []string {
		return []string{"java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classes,
			"org.apache.kafka.tools.TransactionalMessageCopier", "--broker-list", g.addrs, "--input-topic", g.topic,
			"--input-partition", "0", "--output-topic", g.name + copySuffix, "--consumer-group", g.name, "--group-mode",
			"--use-group-metadata", "--enable-random-aborts", "--transaction-size", "200", "--transaction-timeout",
			fmt.Sprint(transactionTimeout.Milliseconds()), "--transactional-id", g.nextTransactionalID()}
	})
	return all
}

// inProcessCopier is a franz-go member in the test process.
type inProcessCopier struct {
	stop context.CancelFunc
	done sync.WaitGroup
}

func (m *inProcessCopier) leave() {
	m.stop()
	m.done.Wait()
}

func (m *inProcessCopier) kill()           { m.leave() } // its transaction remains open
func (m *inProcessCopier) hasExited() bool { return false }

// startFranzCopier returns a function that starts members in the test process.
func startFranzCopier(opts ...kgo.Opt) func(*testing.T, *testGroup) member {
	return func(t *testing.T, g *testGroup) member {
		ctx, cancel := context.WithCancel(context.Background())
		m := &inProcessCopier{stop: cancel}
		m.done.Go(func() {
			for ctx.Err() == nil {
				if err := g.copyUntilError(ctx, opts); err != nil && ctx.Err() == nil {
					g.countEvent(err.Error())
				}
			}
		})
		return m
	}
}

// copyUntilError copies with one client.
func (g *testGroup) copyUntilError(ctx context.Context, opts []kgo.Opt) error {
	s, err := kgo.NewGroupTransactSession(append(opts[:len(opts):len(opts)], kgo.SeedBrokers(g.c.addrs()...),
		kgo.ConsumerGroup(g.name), kgo.ConsumeTopics(g.topic),
		kgo.TransactionalID(g.nextTransactionalID()), kgo.TransactionTimeout(transactionTimeout),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.DialTimeout(time.Second), kgo.SessionTimeout(6*time.Second),
		kgo.HeartbeatInterval(500*time.Millisecond))...)
	if err != nil {
		return err
	}
	defer s.Close()
	for ctx.Err() == nil {
		fetched := s.PollRecords(ctx, 100)
		if fetched.Empty() {
			continue
		}
		if err := s.Begin(); err != nil {
			return err
		}
		produced := kgo.AbortingFirstErrPromise(s.Client())
		fetched.EachRecord(func(r *kgo.Record) {
			s.Produce(ctx, &kgo.Record{Topic: g.name + copySuffix, Partition: r.Partition, Value: r.Value},
				produced.Promise())
		})
		if err := s.Client().Flush(ctx); err != nil {
			return err
		}
		failed := produced.Err() // End would commit the offsets of records that the client has given up
		if failed != nil {
			g.countEvent("produce: " + failed.Error())
		}
		committed, err := s.End(ctx, failed == nil)
		if err != nil {
			return err
		}
		if !committed {
			g.countEvent("aborted")
		}
		if fetched.NumRecords() < 100 {
			time.Sleep(commitInterval)
		}
	}
	return nil
}
