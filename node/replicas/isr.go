package replicas

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/wire"
)

// tickPeriod is how often leaders check for followers that lag.
const tickPeriod = 500 * time.Millisecond

// errNoResponse is the error of a proposed ISR if the controller has not responded.
var errNoResponse = errors.New("no response from the controller")

// FetchReady schedules the next fetch. Replica implements partition.Owner.
func (r *Replica) FetchReady() {
	if r.fetcher != nil {
		r.fetcher.schedule(r)
	}
}

// Name returns the path of the log's directory, by which log messages name the replica.
func (r *Replica) Name() string { return r.Path() }

// AlterPartition sends a proposed ISR to the controller.
func (r *Replica) AlterPartition(p partition.Proposal) { r.s.isrChanges.add(isrChange{r, p}) }

// isrChange is an ISR that the leader r proposes for its partition.
type isrChange struct {
	r        *Replica
	proposal partition.Proposal
}

// isrChanges sends the proposed ISRs of a shard to the controller: all of one step in one request,
// and while a request is in flight, those of 10 ms. After a restart there are thousands.
type isrChanges struct {
	s         *Set
	waiting   []isrChange
	scheduled bool // send will be called
	inFlight  int  // requests without a response
}

// sendISRChanges is the message of a shard to itself that calls send at the end of the step.
type sendISRChanges struct{}

// Receive sends the proposals.
func (sendISRChanges) Receive(s *Set, _ int) { s.isrChanges.send() }

const (
	isrChangePause = 10 * time.Millisecond
	maxISRChanges  = 1000 // in one request
)

// add sends a proposal with the next request.
func (a *isrChanges) add(x isrChange) {
	a.waiting = append(a.waiting, x)
	switch {
	case a.scheduled:
		return
	case a.inFlight > 0:
		a.s.After(isrChangePause, a.send)
	default:
		a.s.SendMessage(a.s.Index, sendISRChanges{})
	}
	a.scheduled = true
}

// send sends all proposals that wait.
func (a *isrChanges) send() {
	a.scheduled = false
	all := a.waiting
	a.waiting = nil
	for changes := range slices.Chunk(all, cmp.Or(a.s.Out.Knobs.ISRChanges, maxISRChanges)) {
		a.inFlight++
		a.s.SendToController(alterPartitionRequest(changes), func(resp kmsg.Response) {
			a.inFlight--
			errs := alterPartitionErrors(resp, len(changes))
			for i, x := range changes {
				x.r.partition.Leader().HandleProposalResponse(a.s.Now, x.proposal, errs[i])
			}
		})
	}
}

// alterPartitionRequest returns one request for several proposed ISRs.
func alterPartitionRequest(all []isrChange) *kmsg.AlterPartitionRequest {
	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version = 3
	for _, a := range all {
		p := kmsg.NewAlterPartitionRequestTopicPartition()
		p.Partition, p.LeaderEpoch, p.PartitionEpoch = a.r.key.Index, a.proposal.LeaderEpoch, a.proposal.PartitionEpoch
		for _, m := range a.proposal.ISR {
			x := kmsg.NewAlterPartitionRequestTopicPartitionNewEpochISR()
			x.BrokerID, x.BrokerEpoch = m.ID, m.Epoch
			p.NewEpochISR = append(p.NewEpochISR, x)
		}
		n := len(req.Topics)
		if n == 0 || req.Topics[n-1].TopicID != a.r.key.Topic {
			t := kmsg.NewAlterPartitionRequestTopic()
			t.TopicID = a.r.key.Topic
			req.Topics = append(req.Topics, t)
			n++
		}
		req.Topics[n-1].Partitions = append(req.Topics[n-1].Partitions, p)
	}
	return req
}

// alterPartitionErrors returns the controller's errors for a number of proposals, in their order.
func alterPartitionErrors(response kmsg.Response, proposals int) []error {
	errs := slices.Repeat([]error{errNoResponse}, proposals)
	resp, ok := response.(*kmsg.AlterPartitionResponse)
	if !ok {
		return errs
	}
	if resp.ErrorCode != 0 {
		return slices.Repeat([]error{errorFromCode(resp.ErrorCode)}, proposals)
	}
	var codes []error
	for i := range resp.Topics {
		for j := range resp.Topics[i].Partitions {
			codes = append(codes, errorFromCode(resp.Topics[i].Partitions[j].ErrorCode))
		}
	}
	if len(codes) != proposals {
		return errs
	}
	return codes
}

// tickPartitions lets active replicas check their followers, and delete what their leaders have
// deleted.
func (s *Set) tickPartitions() {
	s.measureStall()
	for r := range s.activeWhere((*Replica).hasLogBounds) {
		r.partition.Leader().Tick(s.Now)
	}
	for r := range s.activeLogs() {
		r.partition.Follower().FollowLeaderStart(s.Now, s.Out)
	}
	s.removeIdle()
}

// reportLoss reports lost records to the controller, until the metadata has removed the replica
// from ISR and ELR.
func (r *Replica) reportLoss() {
	s := r.s
	r.clearLossFlag()
	if r.removalReason != nil || !r.partition.Loss().IsPending() || s.stopping {
		return
	}
	s.SendToController(&wire.ReplicaLostRequest{TopicID: r.key.Topic, Partition: r.key.Index, Leader: wire.LostReplica}, func(kmsg.Response) {
		s.After(tickPeriod, r.reportLoss)
	})
}

// reportDamage asks the controller to remove the replica from the ISR until its damaged records are
// repaired. The controller does so only while other replicas are in the ISR.
func (r *Replica) reportDamage() {
	s := r.s
	if r.removalReason != nil || r.log == nil || len(r.log.DamagedRanges()) == 0 || s.stopping || len(r.partition.State().Replicas) == 1 {
		return
	}
	s.SendToController(&wire.ReplicaLostRequest{TopicID: r.key.Topic, Partition: r.key.Index, Leader: wire.DamagedReplica}, func(kmsg.Response) {
		if slices.Contains(r.partition.State().ISR, s.staticConfig.NodeID) {
			s.After(tickPeriod, r.reportDamage)
		}
	})
}

// LeaderLacksRecords reports to the controller that the leader lacks committed records, which this
// replica has.
func (r *Replica) LeaderLacksRecords(leader, epoch int32) {
	s := r.s
	if st := r.partition.State(); r.removalReason != nil || s.stopping || st.Leader != leader || st.LeaderEpoch != epoch {
		return
	}
	s.SendToController(&wire.ReplicaLostRequest{TopicID: r.key.Topic, Partition: r.key.Index, Leader: leader}, func(kmsg.Response) {
		s.After(time.Second, func() { r.LeaderLacksRecords(leader, epoch) })
	})
}

// brokerStatus returns the epoch of a broker, and whether it is active.
func (s *Set) brokerStatus(id int32) (epoch int64, active bool) {
	b := s.image.Broker(id)
	if b == nil {
		return -1, false
	}
	return b.Epoch, b.Active()
}

// minISR returns the effective min.insync.replicas of a partition: never more than it has replicas.
func minISR(t *topic, p *meta.Partition) int { return min(t.config.MinInsyncReplicas, len(p.Replicas)) }

var _ partition.Owner = (*Replica)(nil)
