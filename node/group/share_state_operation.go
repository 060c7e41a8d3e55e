package group

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/wire"
)

const (
	maxStateMessages = 100                    // of an operation that have no result yet
	stateRetryPause  = 100 * time.Millisecond // after a retriable error
	stateRequestWait = 5 * time.Second        // a failure after this time is reported to the client

	// maxEpochStep limits how far the group epoch jumps when an operation is fenced.
	maxEpochStep = 1 << 12
)

// stateChange initializes or deletes the state of a partition.
type stateChange struct {
	topicIDPartition
	startOffset int64
	deletes     bool
}

// stateOperation has the share coordinators make changes, and then records them in the group. A group has one at a
// time. Its state epoch is a committed group epoch that no earlier operation had. The share coordinator refuses lower
// epochs than the stored one, and initializes once per epoch, so a late duplicate cannot undo the group's progress.
type stateOperation struct {
	changes      []stateChange
	isRequested  bool              // by a client; no member may join until it ends
	isCheck      bool              // see startCheck
	deletesGroup bool              // when all changes are made
	respond      func(*kerr.Error) // nil: no client waits
	deadline     time.Duration     // for respond

	g         *shareGroup
	epoch     int32
	unsent    []stateChange
	inFlight  int
	isFenced  bool        // the unsent changes need a higher epoch
	failure   *kerr.Error // that is not retriable
	hasWarned bool
}

// stateMessage is the tag of the message for one change.
type stateMessage struct {
	operation *stateOperation
	change    stateChange
}

// startOperation writes the group's topics as they are during an operation, and starts it.
func (g *shareGroup) startOperation(o *stateOperation, topics stateTopics) *responseError {
	epoch := max(g.metadata.epoch, g.lastStateEpoch+1)
	if err := g.write(groupMetadata{epoch, g.metadata.topicsHash}.shareRecord(g.id), topics.record(g.id)); err != nil {
		return err
	}
	o.epoch, g.lastStateEpoch = epoch, epoch
	g.run(o)
	return nil
}

// startCheck initializes the initialized partitions with epoch 0. That has an effect only if their state was lost, for
// example by an unclean election. It is done once after loading, and any other operation interrupts it.
func (g *shareGroup) startCheck() {
	o := &stateOperation{isCheck: true}
	for _, t := range g.topics.sorted() {
		for _, p := range t.initialized {
			o.changes = append(o.changes, stateChange{topicIDPartition{t.id, p}, noStartOffset, false})
		}
	}
	g.run(o)
}

func (g *shareGroup) run(o *stateOperation) {
	o.g, o.unsent, o.deadline = g, append(o.unsent, o.changes...), g.c.now.Mono+stateRequestWait
	g.operation = o
	o.advance()
}

// isBusy reports whether the group has an operation that cannot be interrupted.
func (g *shareGroup) isBusy() bool { return g.operation != nil && !g.operation.isCheck }

// advance sends the next messages, or ends the operation. It does nothing while messages are in flight.
func (o *stateOperation) advance() {
	g := o.g
	switch {
	case o.inFlight > 0:
	case o.failure != nil:
		g.c.out.warnf(g.id, "the share coordinator has refused to change the state of a partition: %v", o.failure)
		o.end(o.failure)
		g.continueStateAfter(g.c.config.ShareInitializeRetry)
	case o.isFenced:
		o.raiseEpoch()
	default:
		o.send()
		if o.inFlight == 0 && len(o.unsent) == 0 {
			o.complete()
		}
	}
}

// raiseEpoch doubles the group epoch, to get above state that a deleted group with the same id has left. A coordinator
// that was fenced by its successor cannot commit the record, and so sends nothing more.
func (o *stateOperation) raiseEpoch() {
	g := o.g
	next := groupMetadata{g.metadata.epoch + min(g.metadata.epoch, maxEpochStep), g.metadata.topicsHash}
	if err := g.write(next.shareRecord(g.id)); err == nil {
		o.epoch, g.lastStateEpoch, o.isFenced = next.epoch, next.epoch, false
	}
	g.continueStateAfter(minRetryPause)
}

// send sends changes up to the limit. Those of deleted topics count as made.
func (o *stateOperation) send() {
	g := o.g
	for ; len(o.unsent) > 0 && o.inFlight < maxStateMessages; o.unsent = o.unsent[1:] {
		x := o.unsent[0]
		if x.partition < 0 || x.partition >= g.c.topics.Partitions(x.topicID) {
			continue
		}
		to, ok := g.c.config.ShareCoordinator(wire.ShareStateKey(g.id, x.topicID, x.partition))
		if !ok {
			o.retryLater(kerr.CoordinatorNotAvailable)
			return
		}
		o.inFlight++
		g.c.out.Messages = append(g.c.out.Messages,
			coordinator.Message{To: to, Body: x.request(g.id, o.epoch), Tag: stateMessage{o, x}})
	}
}

// retryLater continues after a pause. A client that has waited too long gets an error, but the operation goes on.
func (o *stateOperation) retryLater(reason error) {
	g := o.g
	g.continueStateAfter(stateRetryPause)
	if g.c.now.Mono < o.deadline || o.hasWarned {
		return
	}
	o.hasWarned = true
	o.reply(kerr.CoordinatorNotAvailable)
	g.c.out.warnf(
		g.id,
		"the state of its partitions cannot be initialized or deleted now (%v). The node keeps trying. "+
			"Check that __share_group_state exists, and that its partitions have leaders and enough replicas",
		reason,
	)
}

// complete records that all changes are made.
func (o *stateOperation) complete() {
	g := o.g
	if o.isCheck {
		g.operation, g.needsCheck = nil, false
		return
	}
	records := g.tombstones()
	if !o.deletesGroup {
		records = []Record{g.topics.after(o.changes).record(g.id)}
	}
	g.continueStateAfter(0) // the deletion of the group cancels it
	err := g.write(records...)
	switch {
	case err == nil:
		o.end(nil)
	case g.c.mayFitLater():
		g.continueStateAfter(nextBatchDelay)
	default:
		o.end(err.code)
		g.continueStateAfter(g.c.config.ShareInitializeRetry)
	}
}

func (o *stateOperation) end(err *kerr.Error) {
	o.g.operation, o.g.checkedTopics = nil, 0
	o.reply(err)
}

// reply responds to the client, at most once.
func (o *stateOperation) reply(err *kerr.Error) {
	if o.respond != nil {
		o.respond(err)
		o.respond = nil
	}
}

// HandleMessageResult processes the result of one of Outcome.Messages. Each message must get exactly one.
func (c *Coordinator) HandleMessageResult(now env.Time, result *coordinator.MessageResult, outcome *Outcome) {
	c.beginStep(now, outcome)
	m := result.Tag.(stateMessage)
	o, err := m.operation, result.Err
	if o.g.operation != o {
		return
	}
	o.inFlight--
	if err == nil {
		err = kerr.ErrorForCode(wire.ErrorCode(result.Response))
	}
	switch refusal, _ := err.(*kerr.Error); {
	case err == nil, o.isCheck && refusal == kerr.FencedStateEpoch:
		o.advance()
		return
	case refusal == kerr.FencedStateEpoch:
		o.isFenced = true
	case refusal != nil && !refusal.Retriable && refusal != kerr.UnsupportedVersion: // that node's metadata may lag
		o.failure = refusal
	}
	o.unsent = append(o.unsent, m.change)
	o.retryLater(err)
}

// request returns the request for the share coordinator.
func (x stateChange) request(group string, epoch int32) kmsg.Request {
	if x.deletes {
		p := kmsg.DeleteShareGroupStateRequestTopicPartition{Partition: x.partition}
		wire.SetDeletionEpoch(&p, epoch)
		return &kmsg.DeleteShareGroupStateRequest{GroupID: group, Topics: []kmsg.DeleteShareGroupStateRequestTopic{
			{TopicID: x.topicID, Partitions: []kmsg.DeleteShareGroupStateRequestTopicPartition{p}},
		}}
	}
	p := kmsg.InitializeShareGroupStateRequestTopicPartition{
		Partition: x.partition, StateEpoch: epoch, StartOffset: x.startOffset,
	}
	return &kmsg.InitializeShareGroupStateRequest{GroupID: group, Topics: []kmsg.InitializeShareGroupStateRequestTopic{
		{TopicID: x.topicID, Partitions: []kmsg.InitializeShareGroupStateRequestTopicPartition{p}},
	}}
}
