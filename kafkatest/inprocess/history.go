package inprocess

import (
	"sort"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest/internal/compare"
	"odradek/kafkatest/internal/proxy"
)

// history has the faults that have happened, in their order.
type history struct {
	start time.Time

	mu           sync.Mutex
	faults       []string
	acknowledged []map[proxy.Partition]int64 // at each fault; see proxy.Proxy.Acknowledged
}

// Uptime returns the time since Start has returned, in whole milliseconds.
func (c *Cluster) Uptime() time.Duration { return time.Since(c.history.start).Round(time.Millisecond) }

// Record logs a fault that is about to happen, and keeps it for the result of Check.
func (c *Cluster) Record(fault string) {
	h := &c.history
	h.mu.Lock()
	defer h.mu.Unlock()
	h.faults = append(h.faults, fault)
	h.acknowledged = append(h.acknowledged, c.proxy.Acknowledged())
	c.cfg.Log("fault: " + fault)
}

// snapshot returns the faults so far. A fault counts as before a record if it began before the record
// was acknowledged.
func (h *history) snapshot(topics map[string]topicState) compare.History {
	h.mu.Lock()
	defer h.mu.Unlock()
	acknowledged := h.acknowledged
	return compare.History{Faults: h.faults, CountBefore: func(r *kgo.Record) int {
		byName := proxy.Partition{Topic: r.Topic, Index: r.Partition}
		byID := proxy.Partition{TopicID: topics[r.Topic].id, Index: r.Partition}
		return sort.Search(len(acknowledged), func(i int) bool {
			return r.Offset < max(acknowledged[i][byName], acknowledged[i][byID])
		})
	}}
}
