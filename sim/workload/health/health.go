package health

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/client"
	"odradek/sim/world"
)

// Time limits for the recovery of the cluster after all faults have ended, in virtual time.
const (
	stableTime  = 3 * time.Second // without any change
	stableTries = 10
)

// clusterView is what one node reports about the partitions of the run.
type clusterView struct {
	text    string // describes all partitions
	missing string // describes the partitions that are not in sync; "": none
}

// Check finds out from the Metadata responses of all brokers whether the cluster has recovered.
type Check struct {
	w          *world.World
	client     *client.Client
	topics     func() []string
	brokers    int
	partitions int // that the topics have at least
	replicas   int // of each partition
}

// NewCheck returns a check of the topics of all clients.
func NewCheck(e *client.Env) *Check {
	return &Check{
		w: e.World, client: e.Admin.Client, topics: e.AllTopics,
		brokers: len(e.Nodes), partitions: len(e.Partitions), replicas: int(e.Conditions.Cluster.Replicas),
	}
}

// WaitInSync waits until every node reports that every partition has a leader and all replicas in sync.
func (h *Check) WaitInSync() error {
	if h.brokers == 1 {
		return nil
	}
	missing := make([]string, h.brokers) // by node index
	for i := range h.brokers {
		missing[i] = "no response"
		h.pollInSync(i, &missing[i])
	}
	isInSync := func() bool { return !slices.ContainsFunc(missing, func(s string) bool { return s != "" }) }
	if h.w.RunUntil(client.InSyncTimeout, isInSync) {
		return nil
	}
	text := "not all replicas came in sync:"
	for i, s := range missing {
		if s != "" {
			text += fmt.Sprintf("\n  according to node %d: %s", i, s)
		}
	}
	return errors.New(text)
}

// pollInSync asks a node for the state of all partitions until all replicas are in sync. It keeps the partitions
// that are not in missing.
func (h *Check) pollInSync(node int, missing *string) {
	h.describe(node, func(s clusterView) {
		*missing = s.missing
		if s.missing != "" {
			h.w.After(50*time.Millisecond, func() { h.pollInSync(node, missing) })
		}
	})
}

// WaitStable waits until no leader and no ISR has changed for a while and all nodes report the
// same. The result of metadataVersion must not change either.
func (h *Check) WaitStable(metadataVersion func() int64) error {
	if h.brokers == 1 {
		return nil
	}
	was, version := "?", int64(-2)
	for range stableTries {
		now, ok := h.commonView()
		if !ok {
			break
		}
		if now == was && version == metadataVersion() {
			return nil
		}
		was, version = now, metadataVersion()
		h.w.RunFor(stableTime)
	}
	return errors.New("leaders or ISRs kept changing without faults")
}

// commonView returns what all nodes report. If they differ, the text is different from all
// others. ok is false if a node does not answer.
func (h *Check) commonView() (text string, ok bool) {
	texts := make([]string, h.brokers)
	left := h.brokers
	for i := range h.brokers {
		h.describe(i, func(s clusterView) {
			texts[i] = s.text
			left--
		})
	}
	if !h.w.RunUntil(client.SetupTimeout, func() bool { return left == 0 }) {
		return "", false
	}
	if len(slices.Compact(slices.Clone(texts))) > 1 {
		return fmt.Sprintf("the nodes differ at %v", h.w.Now()), true // unique text, because the time is unique
	}
	return texts[0], true
}

// describe requests the metadata of one node.
func (h *Check) describe(node int, done func(clusterView)) {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	for _, name := range h.topics() {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = &name
		req.Topics = append(req.Topics, t)
	}
	h.client.Send(node, req, false, func(resp kmsg.Response, err error) {
		if err != nil {
			done(clusterView{missing: err.Error()})
			return
		}
		done(h.viewOf(resp.(*kmsg.MetadataResponse)))
	})
}

// viewOf returns what a Metadata response says about the partitions of the run.
func (h *Check) viewOf(resp *kmsg.MetadataResponse) (s clusterView) {
	parts := 0
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			parts++
			line := fmt.Sprintf("%s-%d leader %d epoch %d replicas %v isr %v error %d;",
				*t.Topic, p.Partition, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR, p.ErrorCode)
			s.text += line
			if p.ErrorCode != 0 || p.Leader < 0 || len(p.ISR) < h.replicas {
				s.missing += line
			}
		}
	}
	if len(resp.Brokers) < h.brokers || parts < h.partitions {
		s.missing += fmt.Sprintf("only %d brokers and %d partitions", len(resp.Brokers), parts)
	}
	return s
}
