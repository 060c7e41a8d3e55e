package replicas

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/metrics"
	"odradek/node/partition"
)

// errNoResponse is the error of a proposed ISR if the controller has not responded.
var errNoResponse = errors.New("no response from the controller")

// isrChange is an ISR that a leader proposes for its partition.
type isrChange struct {
	replica  *Replica
	proposal partition.Proposal
}

// isrChanges sends the proposed ISRs of a shard to the controller: all of one step in one request,
// and while a request is in flight, those of 10 ms. After a restart there are thousands.
type isrChanges struct {
	shard     *shard
	waiting   []isrChange
	scheduled bool // send will be called
	inFlight  int  // requests without a response

	shrinks, expands int64 // of the ISRs of partitions that the shard leads
}

// sendISRChanges is the message of a shard to itself that calls send at the end of the step.
type sendISRChanges struct{ a *isrChanges }

// Receive sends the proposals.
func (m sendISRChanges) Receive(*machine.Machine, int) { m.a.send() }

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
		a.shard.After(isrChangePause, a.send)
	default:
		a.shard.SendMessage(a.shard.Index, sendISRChanges{a})
	}
	a.scheduled = true
}

// send sends all proposals that wait.
func (a *isrChanges) send() {
	a.scheduled = false
	all := a.waiting
	a.waiting = nil
	for changes := range slices.Chunk(all, cmp.Or(a.shard.Out.Knobs.ISRChanges, maxISRChanges)) {
		a.inFlight++
		a.shard.sendToController(alterPartitionRequest(changes), func(resp kmsg.Response) {
			a.inFlight--
			errs := alterPartitionErrors(resp, len(changes))
			for i, x := range changes {
				x.replica.errors.proposal, x.replica.errors.proposalEpoch = errs[i], x.proposal.PartitionEpoch
				x.replica.s.replicas.changes.add(x.replica)
				x.replica.partition.Leader().HandleProposalResponse(a.shard.Now, x.proposal, errs[i])
				x.replica.s.active.addIfNeeded(x.replica)
			}
		})
	}
}

// count counts a change of the number of replicas in an ISR.
func (a *isrChanges) count(before, after int) {
	if before > 0 {
		a.shrinks += metrics.One(after < before)
		a.expands += metrics.One(after > before)
	}
}

// alterPartitionRequest returns one request for several proposed ISRs.
func alterPartitionRequest(all []isrChange) *kmsg.AlterPartitionRequest {
	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version = 3
	for _, a := range all {
		key, p := a.replica.key, kmsg.NewAlterPartitionRequestTopicPartition()
		p.Partition, p.LeaderEpoch, p.PartitionEpoch = key.Index, a.proposal.LeaderEpoch, a.proposal.PartitionEpoch
		for _, m := range a.proposal.ISR {
			p.NewEpochISR = append(p.NewEpochISR, kmsg.AlterPartitionRequestTopicPartitionNewEpochISR{
				BrokerID:    m.ID,
				BrokerEpoch: m.Epoch,
			})
		}
		n := len(req.Topics)
		if n == 0 || req.Topics[n-1].TopicID != key.Topic {
			req.Topics = append(req.Topics, kmsg.AlterPartitionRequestTopic{TopicID: key.Topic})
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
		return slices.Repeat([]error{kerr.ErrorForCode(resp.ErrorCode)}, proposals)
	}
	var codes []error
	for i := range resp.Topics {
		for j := range resp.Topics[i].Partitions {
			codes = append(codes, kerr.ErrorForCode(resp.Topics[i].Partitions[j].ErrorCode))
		}
	}
	if len(codes) != proposals {
		return errs
	}
	return codes
}
