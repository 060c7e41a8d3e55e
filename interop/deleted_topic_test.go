//go:build interop

package interop

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// keptDirs returns the directories that a node keeps of a deleted topic.
func (s *server) keptDirs(topic string) []string {
	dirs, err := filepath.Glob(filepath.Join(s.data, topic+"-*-delete"))
	must(s.t, err)
	return dirs
}

func (s *server) awaitKeptDirs(topic string, count int) {
	s.t.Helper()
	awaitSuccess(s.t, startTimeout, func() error {
		if dirs := s.keptDirs(topic); len(dirs) != count {
			return fmt.Errorf("node %d keeps %v, not %d directories", s.id, dirs, count)
		}
		return nil
	})
}

// describeRecord returns all of a record that a restore keeps.
func describeRecord(r *kgo.Record) string {
	return fmt.Sprintf("%d %q %q %v %d", r.Partition, r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli())
}

// produceUntilRefused produces to two partitions until it is cancelled. acknowledged is called for each such record.
func produceUntilRefused(ctx context.Context, cl *kgo.Client, acknowledged func(*kgo.Record)) {
	for n := 0; ctx.Err() == nil; n++ {
		r := &kgo.Record{
			Topic: "orders", Partition: int32(n % 2), Key: fmt.Append(nil, n), Value: []byte{0, '\n', byte(n)},
			Headers: []kgo.RecordHeader{{Key: "h", Value: []byte("v")}},
		}
		if cl.ProduceSync(ctx, r).FirstErr() != nil {
			return
		}
		acknowledged(r)
	}
}

// The test follows "A topic was deleted by mistake" in docs/operate/recovery.md.
func TestRecordsOfATopicThatWasDeletedUnderLoadAreRestored(t *testing.T) {
	c := startCluster(t, 3, append(fastFailureDetection, "log.segment.delete.delay.ms=600000")...)
	c.create("orders", 2, 2, 1, 2, 3)
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var writer sync.WaitGroup
	missing, progress := map[string]bool{}, make(chan struct{})
	producer := c.client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0),
		kgo.AllowIdempotentProduceCancellation())
	writer.Go(func() {
		produceUntilRefused(ctx, producer, func(r *kgo.Record) {
			missing[describeRecord(r)] = true
			select {
			case progress <- struct{}{}:
			default:
			}
		})
	})
	awaitRecords := func() {
		for range 100 {
			select {
			case <-progress:
			case <-time.After(awaitTimeout):
				t.Fatal("no record is acknowledged")
			}
		}
	}
	awaitRecords()
	c.nodes[2].kill9()
	awaitRecords()
	_, err := c.admin.DeleteTopic(testContext(t), "orders")
	must(t, err)
	c.nodes[0].awaitKeptDirs("orders", 2)
	stop()
	writer.Wait()

	c.nodes[2].startAndWait() // it has missed the deletion
	c.nodes[0].kill9()
	c.nodes[0].startAndWait()
	for _, s := range c.nodes {
		s.awaitKeptDirs("orders", 2)
	}

	binary, err := buildBinary()
	must(t, err)
	saved, server := t.TempDir(), "--bootstrap-server="+c.nodes[1].addr
	restore := []string{"topic", "restore", server, "orders"}
	for _, dir := range c.nodes[0].keptDirs("orders") {
		restore = append(restore, filepath.Join(saved, filepath.Base(dir)))
		must(t, os.Rename(dir, restore[len(restore)-1]))
	}
	must(t, run(binary, "topic", "create", server, "orders", "--partitions", "2"))
	must(t, run(binary, restore...))
	if run(binary, restore...) == nil {
		t.Error("the records were restored twice")
	}
	consumer := c.client(kgo.ConsumeTopics("orders"))
	for ctx := testContext(t); len(missing) > 0 && ctx.Err() == nil; {
		consumer.PollFetches(ctx).EachRecord(func(r *kgo.Record) { delete(missing, describeRecord(r)) })
	}
	if len(missing) > 0 {
		t.Errorf("%d acknowledged records are missing", len(missing))
	}
}

func TestFilesOfADeletedTopicAreRemovedAfterItsOwnDelay(t *testing.T) {
	const delay = 3 * time.Second
	s := serveWith(t)
	s.create("t", 1, "file.delete.delay.ms", fmt.Sprint(delay.Milliseconds()))
	cl := s.client()
	must(t, cl.ProduceSync(testContext(t), &kgo.Record{Topic: "t"}).FirstErr())
	began := time.Now()
	_, err := kadm.NewClient(cl).DeleteTopic(testContext(t), "t")
	must(t, err)
	s.awaitKeptDirs("t", 0)
	if took := time.Since(began); took < delay {
		t.Errorf("the files stayed for only %v", took)
	}
}
