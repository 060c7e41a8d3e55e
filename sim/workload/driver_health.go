package workload

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Time limits for the recovery of the cluster after all faults have ended, in virtual time.
const (
	inSyncTimeout = 120 * time.Second // until all replicas are in sync
	stableTime    = 3 * time.Second   // without any change
	stableTries   = 10
)

// clusterView is what one node reports about the partitions of the run.
type clusterView struct {
	text    string // describes all partitions
	missing string // describes the partitions that are not in sync; "": none
}

// WaitInSync waits until every node reports that every partition has a leader and all replicas in sync.
func (d *Driver) WaitInSync() error {
	if len(d.nodes) == 1 {
		return nil
	}
	missing := make([]string, len(d.nodes)) // by node index
	for i := range d.nodes {
		missing[i] = "no response"
		d.pollInSync(i, &missing[i])
	}
	isInSync := func() bool { return !slices.ContainsFunc(missing, func(s string) bool { return s != "" }) }
	if d.w.RunUntil(inSyncTimeout, isInSync) {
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
func (d *Driver) pollInSync(node int, missing *string) {
	d.describe(node, func(s clusterView) {
		*missing = s.missing
		if s.missing != "" {
			d.w.After(50*time.Millisecond, func() { d.pollInSync(node, missing) })
		}
	})
}

// WaitStable waits until no leader and no ISR has changed for a while and all nodes report the
// same. The result of metadataVersion must not change either.
func (d *Driver) WaitStable(metadataVersion func() int64) error {
	if len(d.nodes) == 1 {
		return nil
	}
	was, version := "?", int64(-2)
	for range stableTries {
		now, ok := d.commonView()
		if !ok {
			break
		}
		if now == was && version == metadataVersion() {
			return nil
		}
		was, version = now, metadataVersion()
		d.w.RunFor(stableTime)
	}
	return errors.New("leaders or ISRs kept changing without faults")
}

// commonView returns what all nodes report. If they differ, the text is different from all
// others. ok is false if a node does not answer.
func (d *Driver) commonView() (text string, ok bool) {
	texts := make([]string, len(d.nodes))
	left := len(d.nodes)
	for i := range d.nodes {
		d.describe(i, func(s clusterView) {
			texts[i] = s.text
			left--
		})
	}
	if !d.w.RunUntil(setupTimeout, func() bool { return left == 0 }) {
		return "", false
	}
	if len(slices.Compact(slices.Clone(texts))) > 1 {
		return fmt.Sprintf("the nodes differ at %v", d.w.Now()), true // unique text, because the time is unique
	}
	return texts[0], true
}

// describe requests the metadata of one node.
func (d *Driver) describe(node int, done func(clusterView)) {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	for _, name := range d.TopicNames() {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = &name
		req.Topics = append(req.Topics, t)
	}
	d.admin.client.send(node, req, false, func(resp kmsg.Response, err error) {
		if err != nil {
			done(clusterView{missing: err.Error()})
			return
		}
		done(d.viewOf(resp.(*kmsg.MetadataResponse)))
	})
}

// viewOf returns what a Metadata response says about the partitions of the run.
func (d *Driver) viewOf(resp *kmsg.MetadataResponse) (s clusterView) {
	parts := 0
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			parts++
			line := fmt.Sprintf("%s-%d leader %d epoch %d replicas %v isr %v error %d;",
				*t.Topic, p.Partition, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR, p.ErrorCode)
			s.text += line
			if p.ErrorCode != 0 || p.Leader < 0 || len(p.ISR) < int(d.conditions.Cluster.Replicas) {
				s.missing += line
			}
		}
	}
	if len(resp.Brokers) < len(d.nodes) || parts < len(d.partitions) {
		s.missing += fmt.Sprintf("only %d brokers and %d partitions", len(resp.Brokers), parts)
	}
	return s
}
