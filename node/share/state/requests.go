package state

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/wire"
)

// refusal is the reason why a request has no effect.
type refusal struct {
	err     *kerr.Error
	message string
}

var (
	negativeNumber   = &refusal{kerr.InvalidRequest, "The partition or an epoch is negative."}
	malformedBatch   = &refusal{kerr.InvalidRequest, "A state batch has impossible offsets or an unknown state."}
	uninitialized    = &refusal{kerr.InvalidRequest, "The share partition is not initialized."}
	unknownPartition = &refusal{kerr.UnknownTopicOrPartition, "The share coordinator does not know the partition."}
	fencedLeader     = &refusal{kerr.FencedLeaderEpoch, "A leader with a higher epoch has read the state."}
	fencedState      = &refusal{kerr.FencedStateEpoch, "The share partition has another state epoch."}
	tooLarge         = &refusal{kerr.UnknownServerError, "The state exceeds max.message.bytes of __share_group_state."}
)

// Handle handles a request, which must name exactly one partition.
//
// A successful Read, Write or Delete appends a record even if it changes nothing. So a deposed Coordinator, whose
// state may be stale, cannot respond to them with success.
func (c *Coordinator) Handle(now env.Time, req *coordinator.Request, out *coordinator.Outcome) {
	c.beginStep(now, out)
	resp := wire.ErrorResponse(req.Body, 0)
	var refused *refusal
	switch body := req.Body.(type) {
	case *kmsg.InitializeShareGroupStateRequest:
		refused = c.initialize(body)
	case *kmsg.ReadShareGroupStateRequest:
		refused = c.read(body, resp.(*kmsg.ReadShareGroupStateResponse))
	case *kmsg.WriteShareGroupStateRequest:
		refused = c.write(body)
	case *kmsg.DeleteShareGroupStateRequest:
		refused = c.delete(body)
	case *kmsg.ReadShareGroupStateSummaryRequest:
		refused = c.summarize(body, resp.(*kmsg.ReadShareGroupStateSummaryResponse))
	default:
		resp = wire.ErrorResponse(body, kerr.UnsupportedVersion.Code)
	}
	if refused != nil {
		resp = wire.ErrorResponseWithMessage(req.Body, refused.err.Code, refused.message)
	}
	if len(out.Batches) > 0 {
		c.cleanup.lastChange = c.cluster.LogEnd()
	}
	out.Responses = append(out.Responses, coordinator.Response{To: req.Token, Response: resp})
}

func newKey(group string, topic env.UUID, index int32) key {
	return key{group, coordinator.Partition{Topic: topic, Index: index}}
}

// checkPartition refuses a partition that does not exist.
func (c *Coordinator) checkPartition(k key) *refusal {
	switch {
	case k.Index < 0:
		return negativeNumber
	case !c.cluster.HasPartition(k.Partition):
		return unknownPartition
	}
	return nil
}

// findForLeader returns a share partition, or the reason why the leader in an epoch may not use it.
func (c *Coordinator) findForLeader(k key, leaderEpoch int32) (*sharePartition, *refusal) {
	p := c.partitions[k]
	switch {
	case k.Index < 0 || leaderEpoch < 0:
		return nil, negativeNumber
	case p == nil || !c.cluster.HasPartition(k.Partition): // the next scan removes the latter
		return nil, uninitialized
	case leaderEpoch < p.leaderEpoch:
		return nil, fencedLeader
	}
	return p, nil
}

// initialize begins a state epoch. A repetition has no effect: it must not undo what a leader has written since.
func (c *Coordinator) initialize(req *kmsg.InitializeShareGroupStateRequest) *refusal {
	q := &req.Topics[0].Partitions[0]
	k := newKey(req.GroupID, req.Topics[0].TopicID, q.Partition)
	if q.StateEpoch < 0 {
		return negativeNumber
	}
	if refused := c.checkPartition(k); refused != nil {
		return refused
	}
	v := value{stateEpoch: q.StateEpoch, start: q.StartOffset, created: c.now.Wall, written: c.now.Wall}
	if v.start == unknown {
		v.complete = unknown
	}
	switch p := c.partitions[k]; {
	case p == nil:
	case q.StateEpoch < p.stateEpoch:
		return fencedState
	case q.StateEpoch == p.stateEpoch:
		return nil
	default:
		v.snapshotEpoch, v.leaderEpoch = p.snapshotEpoch+1, p.leaderEpoch
	}
	return c.store(entry{snapshotType, k, &v})
}

// read returns the state to a leader, and fences the leaders before it.
func (c *Coordinator) read(req *kmsg.ReadShareGroupStateRequest, resp *kmsg.ReadShareGroupStateResponse) *refusal {
	q, result := &req.Topics[0].Partitions[0], &resp.Topics[0].Partitions[0]
	p, refused := c.findForLeader(newKey(req.GroupID, req.Topics[0].TopicID, q.Partition), q.LeaderEpoch)
	if refused != nil {
		return refused
	}
	result.StateEpoch, result.StartOffset = p.stateEpoch, p.start
	result.StateBatches = make([]kmsg.ReadShareGroupStateResponseTopicPartitionStateBatch, len(p.batches))
	for i, b := range p.batches {
		x := &result.StateBatches[i]
		x.FirstOffset, x.LastOffset, x.DeliveryState, x.DeliveryCount = b.first, b.last, b.state, b.count
	}
	return c.update(p, &value{leaderEpoch: q.LeaderEpoch, start: p.start, complete: p.complete})
}

// write merges the changes of a leader into the state.
func (c *Coordinator) write(req *kmsg.WriteShareGroupStateRequest) *refusal {
	q := &req.Topics[0].Partitions[0]
	p, refused := c.findForLeader(newKey(req.GroupID, req.Topics[0].TopicID, q.Partition), q.LeaderEpoch)
	switch {
	case q.StateEpoch < 0:
		return negativeNumber
	case refused != nil:
		return refused
	case q.StateEpoch != p.stateEpoch: // a higher one is from before the group was deleted
		return fencedState
	case !c.fits(p.key, len(q.StateBatches)):
		return tooLarge
	}
	list := make([]batch, len(q.StateBatches))
	for i, b := range q.StateBatches {
		list[i] = batch{b.FirstOffset, b.LastOffset, delivery{b.DeliveryState, b.DeliveryCount}}
	}
	if slices.ContainsFunc(list, batch.isMalformed) {
		return malformedBatch
	}
	u := value{leaderEpoch: p.leaderEpoch, start: p.start, complete: p.complete}
	if q.StartOffset > p.start || (q.StartOffset == p.start && q.DeliveryCompleteCount > p.complete) {
		u.start, u.complete = q.StartOffset, q.DeliveryCompleteCount
	}
	u.batches = p.batches.resultOf(newBatches(list))
	u.batches.removeBefore(u.start)
	return c.update(p, &u)
}

// update stores a change. It writes a snapshot if one is due, or if the state may become too large for one.
func (c *Coordinator) update(p *sharePartition, u *value) *refusal {
	if p.updates < c.config.UpdatesPerSnapshot && c.fits(p.key, len(p.batches)+2*len(u.batches)) {
		u.snapshotEpoch = p.snapshotEpoch
		return c.store(entry{updateType, p.key, u})
	}
	snapshot := p.value
	snapshot.batches = slices.Clone(p.batches)
	snapshot.apply(u)
	snapshot.snapshotEpoch++
	snapshot.created, snapshot.written = c.now.Wall, c.now.Wall
	return c.store(entry{snapshotType, p.key, &snapshot})
}

// delete removes a share partition with its epochs, unless it was initialized after the request was first sent.
func (c *Coordinator) delete(req *kmsg.DeleteShareGroupStateRequest) *refusal {
	k := newKey(req.GroupID, req.Topics[0].TopicID, req.Topics[0].Partitions[0].Partition)
	if refused := c.checkPartition(k); refused != nil {
		return refused
	}
	epoch, hasEpoch := wire.DeletionEpoch(&req.Topics[0].Partitions[0])
	if p := c.partitions[k]; p != nil && hasEpoch && p.stateEpoch > epoch {
		return fencedState
	}
	return c.store(entry{snapshotType, k, nil})
}

// summarize returns the state without its batches.
func (c *Coordinator) summarize(
	req *kmsg.ReadShareGroupStateSummaryRequest, resp *kmsg.ReadShareGroupStateSummaryResponse,
) *refusal {
	k := newKey(req.GroupID, req.Topics[0].TopicID, req.Topics[0].Partitions[0].Partition)
	v := value{start: unknown, complete: unknown}
	if p := c.partitions[k]; p != nil {
		v = p.value
	}
	result := &resp.Topics[0].Partitions[0]
	result.StateEpoch, result.LeaderEpoch = v.stateEpoch, v.leaderEpoch
	result.StartOffset, result.DeliveryCompleteCount = v.start, v.complete
	return c.checkPartition(k)
}
