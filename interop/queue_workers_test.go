//go:build interop

package interop

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// queueWorker is a member of a share group. It releases the first delivery of every seventh offset, and accepts
// all others. It prints a line before each acknowledgement, and another if the broker has confirmed it:
//
//	accept|release|confirmed PARTITION OFFSET VALUE MICROSECONDS
type queueWorker struct {
	client     string
	start      func() queueRun
	run        queueRun
	deliveries []*queueDelivery // of the runs that have ended
}

// queueRun is a worker between its start and its end.
type queueRun struct {
	output func() []byte
	stop   func()
}

type queuePosition struct {
	partition int32
	offset    int64
}

// queueDelivery is a record at a worker.
type queueDelivery struct {
	queuePosition
	client, value   string
	isAccepted      bool
	at, confirmedAt int64 // in microseconds; 0: never
}

// startQueueWorkers starts one member with each client.
func startQueueWorkers(t *testing.T, c *cluster, group string) []*queueWorker {
	process := func(command ...string) func() queueRun {
		return func() queueRun {
			p := startBackground(t, append(command, strings.Join(c.addrs(), ","), queueTopic, group)...)
			stop := func() {
				p.checkRunning()
				p.end(syscall.SIGKILL)
			}
			return queueRun{func() []byte { return p.output("stdout") }, stop}
		}
	}
	all := []*queueWorker{
		{client: "java", start: process(smallJava(t, requireInstalled(t, "Java", javaClient), "QueueWorker")...)},
		{client: "librdkafka", start: process(requireInstalled(t, "Python", python), "python/queue_worker.py")},
		{client: "franz-go", start: func() queueRun { return startFranzWorker(c, group) }},
	}
	for _, w := range all {
		w.run = w.start()
	}
	return all
}

// awaitQueueWorkers waits until the broker has confirmed a new acknowledgement of each worker.
func awaitQueueWorkers(t *testing.T, groups map[string][]*queueWorker) {
	t.Helper()
	for group, workers := range groups {
		for _, w := range workers {
			seen := len(w.run.output())
			awaitSuccess(t, 2*awaitTimeout, func() error {
				if !bytes.Contains(w.run.output()[seen:], []byte("confirmed")) {
					return fmt.Errorf("%s: %s acknowledges nothing", group, w.client)
				}
				return nil
			})
		}
	}
}

// finish stops the worker, and collects its deliveries.
func (w *queueWorker) finish(t *testing.T) {
	w.run.stop()
	latest := map[queuePosition]*queueDelivery{}
	for line := range strings.Lines(string(w.run.output())) {
		if !strings.HasSuffix(line, "\n") {
			break // cut by the kill
		}
		event, d := "", &queueDelivery{client: w.client}
		if _, err := fmt.Sscan(line, &event, &d.partition, &d.offset, &d.value, &d.at); err != nil {
			t.Logf("%s says: %s", w.client, line)
		} else if event == "confirmed" {
			latest[d.queuePosition].confirmedAt = d.at
		} else {
			d.isAccepted = event == "accept"
			latest[d.queuePosition] = d
			w.deliveries = append(w.deliveries, d)
		}
	}
}

func startFranzWorker(c *cluster, group string) queueRun {
	var failures atomic.Int64
	cl := c.client(kgo.ShareGroup(group), kgo.ConsumeTopics(queueTopic), kgo.FetchMaxWait(100*time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			if !results.Ok() {
				failures.Add(1)
			}
		}))
	var mu sync.Mutex
	var lines []byte
	output := func() []byte {
		mu.Lock()
		defer mu.Unlock()
		return lines
	}
	report := func(event string, r *kgo.Record) {
		mu.Lock()
		defer mu.Unlock()
		lines = fmt.Appendln(lines, event, r.Partition, r.Offset, string(r.Value), time.Now().UnixMicro())
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			fetched, before := cl.PollFetches(ctx), failures.Load()
			for _, r := range fetched.Records() {
				event, status := "accept", kgo.AckAccept
				if r.Offset%7 == 0 && r.DeliveryCount() == 1 {
					event, status = "release", kgo.AckRelease
				}
				report(event, r)
				r.Ack(status)
			}
			err := cl.FlushAcks(ctx)
			if err == nil && failures.Load() == before {
				fetched.EachRecord(func(r *kgo.Record) { report("confirmed", r) })
			}
		}
	})
	return queueRun{output, func() {
		cancel()
		running.Wait()
		cl.Close()
	}}
}
