//go:build interop

package interop

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const queueTopic = "jobs"

// queueProperties let members start and time out soon. The delivery limit is out of reach of the kills.
var queueProperties = append([]string{
	"offsets.topic.num.partitions=3", "share.coordinator.state.topic.num.partitions=3",
	"group.share.min.heartbeat.interval.ms=500", "group.share.heartbeat.interval.ms=500",
	"group.share.min.session.timeout.ms=6000", "group.share.session.timeout.ms=6000",
	"group.share.record.lock.duration.ms=15000", "group.share.delivery.count.limit=10",
}, fastFailureDetection...)

func TestShareGroupsOfAllClientsFinishEachRecordThroughKills(t *testing.T) {
	c := startCluster(t, 3, queueProperties...)
	c.create(queueTopic, 2, 2, 1, 2, 3)  // fewer partitions than members, so that they are shared
	orderings := []string{"none", "key"} // also the names of the groups
	groups := map[string][]*queueWorker{}
	for _, name := range orderings {
		configureShareGroup(t, c.nodes[0], name, name)
		groups[name] = startQueueWorkers(t, c, name)
	}
	stopProducing, kills := startProducingJobs(c), 0
	awaitQueueWorkers(t, groups)
	for start := time.Now(); time.Since(start) < chaosDuration(t); kills++ {
		time.Sleep(3*time.Second + rand.N(6*time.Second))
		s := c.nodes[rand.IntN(len(c.nodes))]
		s.kill9()
		time.Sleep(rand.N(4 * time.Second))
		s.startAndWait()
		if kills%3 == 2 {
			w := groups[orderings[rand.IntN(2)]][rand.IntN(3)]
			w.finish(t)
			w.run = w.start()
		}
	}
	awaitQueueWorkers(t, groups)
	stopProducing()
	log := readAll(t, c.nodes[0], queueTopic)
	t.Logf("%d records, %d kills of nodes", len(log), kills)
	for _, name := range orderings {
		awaitNoShareLag(t, c.admin, name)
		history := finishQueueWorkers(t, name, groups[name])
		history.checkFinishedOnce(t, name, log)
		early := history.earlyDeliveries(log)
		t.Logf("%s: %d records overtook an earlier one of their key", name, len(early))
		if (name == "key") != (len(early) == 0) { // the other group shows that the check can fail
			t.Errorf("ordering %s: delivered too early: %+v", name, early[:min(len(early), 10)])
		}
	}
}

func configureShareGroup(t *testing.T, s *server, group, ordering string) {
	binary, err := buildBinary()
	must(t, err)
	must(t, run(binary, "tools", "kafka-configs", "--bootstrap-server", s.addr, "--alter", "--group", group,
		"--add-config", "share.auto.offset.reset=earliest,odradek.share.ordering="+ordering))
}

// startProducingJobs produces 40 records a second, in pairs with the same key.
func startProducingJobs(c *cluster) (stop func()) {
	cl := c.client(kgo.DefaultProduceTopic(queueTopic))
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for n, ticks := 0, time.Tick(200*time.Millisecond); ctx.Err() == nil; n++ {
			if n%8 == 0 {
				<-ticks
			}
			cl.Produce(c.t.Context(), kgo.KeyStringRecord(fmt.Sprint(n/2%50), fmt.Sprint(n)), nil)
		}
	})
	return func() {
		cancel()
		running.Wait()
		must(c.t, cl.Flush(testContext(c.t)))
	}
}

func awaitNoShareLag(t *testing.T, admin *kadm.Client, group string) {
	t.Helper()
	awaitSuccess(t, 2*awaitTimeout, func() error {
		described, err := admin.DescribeShareGroupOffsets(t.Context(), group)
		all := described[group].Offsets.Sorted()
		lags := func(o kadm.ShareOffset) bool { return o.Lag != 0 || o.Err != nil }
		if len(all) == 0 || slices.ContainsFunc(all, lags) {
			return cmp.Or(err, fmt.Errorf("the group has not caught up: %+v", described))
		}
		return nil
	})
}

// queueHistory has the deliveries of each record to one group.
type queueHistory map[queuePosition][]queueDelivery

func finishQueueWorkers(t *testing.T, group string, workers []*queueWorker) queueHistory {
	h := queueHistory{}
	for _, w := range workers {
		w.finish(t)
		confirmed := 0
		for _, d := range w.deliveries {
			h[d.queuePosition] = append(h[d.queuePosition], *d)
			if d.confirmedAt != 0 {
				confirmed++
			}
		}
		t.Logf("%s: %s: %d deliveries, %d confirmed", group, w.client, len(w.deliveries), confirmed)
	}
	return h
}

// checkFinishedOnce checks that each record was accepted, and did not come again once that was confirmed.
// A client may hand out a record that it has buffered from a killed leader, but cannot acknowledge it.
func (h queueHistory) checkFinishedOnce(t *testing.T, group string, log []*kgo.Record) {
	for _, r := range log {
		all := h[queuePosition{r.Partition, r.Offset}]
		if !slices.ContainsFunc(all, func(d queueDelivery) bool { return d.isAccepted }) {
			t.Fatalf("%s: offset %d of partition %d was never accepted: %+v", group, r.Offset, r.Partition, all)
		}
		for _, d := range all {
			if d.value != string(r.Value) {
				t.Fatalf("%s: the log has the value %s: %+v", group, r.Value, d)
			}
			isLater := func(other queueDelivery) bool { return other.confirmedAt != 0 && other.at > d.confirmedAt }
			if d.isAccepted && d.confirmedAt != 0 && slices.ContainsFunc(all, isLater) {
				t.Fatalf("%s: an accepted record came again: %+v", group, all)
			}
		}
	}
	if len(h) != len(log) {
		t.Errorf("%s: %d records were delivered, but the log has %d", group, len(h), len(log))
	}
}

// earlyDeliveries returns the deliveries before which no worker had accepted the previous record of the key.
func (h queueHistory) earlyDeliveries(log []*kgo.Record) (early []queueDelivery) {
	previous := map[string][]queueDelivery{}
	for _, r := range log {
		before, all := previous[string(r.Key)], h[queuePosition{r.Partition, r.Offset}]
		for _, d := range all {
			permits := func(other queueDelivery) bool { return other.isAccepted && other.at <= d.at }
			if before != nil && !slices.ContainsFunc(before, permits) {
				early = append(early, d)
			}
		}
		previous[string(r.Key)] = all
	}
	return early
}
