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
	isInSync := h.client.RunScripts(client.InSyncTimeout, h.brokers, func(s *client.Script, node int) {
		missing[node] = "no response"
		for ; ; s.SleepFor(50 * time.Millisecond) {
			missing[node] = h.describe(s, node).missing
			if missing[node] == "" {
				return
			}
		}
	})
	if isInSync {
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
	describe := func(s *client.Script, node int) { texts[node] = h.describe(s, node).text }
	if !h.client.RunScripts(client.SetupTimeout, h.brokers, describe) {
		return "", false
	}
	if len(slices.Compact(slices.Clone(texts))) > 1 {
		return fmt.Sprintf("the nodes differ at %v", h.w.Now()), true // unique text, because the time is unique
	}
	return texts[0], true
}

// describe requests the metadata of one node.
func (h *Check) describe(s *client.Script, node int) clusterView {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	for _, name := range h.topics() {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = &name
		req.Topics = append(req.Topics, t)
	}
	resp, err := s.Call(h.client, node, req)
	if err != nil {
		return clusterView{missing: err.Error()}
	}
	return h.viewOf(resp.(*kmsg.MetadataResponse))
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
