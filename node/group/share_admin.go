package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// The requests of this file need a group without members. They are answered when the share coordinators have made the
// changes. During another operation of the group the error is COORDINATOR_LOAD_IN_PROGRESS, which clients retry.

// findIdle is find for a group that has neither members nor an operation.
func (s *shareGroups) findIdle(id string, creates bool) (*shareGroup, *responseError) {
	g, err := s.find(id, creates)
	if err != nil {
		return nil, err
	}
	return g, describedError(g.validateDelete())
}

// describedError returns an error with its usual message, or nil for nil.
func describedError(code *kerr.Error) *responseError {
	if code == nil {
		return nil
	}
	return &responseError{code, code.Description}
}

// runRequested starts an operation for a client. respond is called once, in this step or a later one.
func (g *shareGroup) runRequested(o *stateOperation, topics stateTopics, respond func(*responseError)) {
	o.isRequested, o.respond = true, func(err *kerr.Error) { respond(describedError(err)) }
	if err := g.startOperation(o, topics); err != nil {
		respond(err)
	}
}

// alterOffsets answers AlterShareGroupOffsets v0. It creates the group if that does not exist.
func (s *shareGroups) alterOffsets(from requester, req *kmsg.AlterShareGroupOffsetsRequest) {
	resp := req.ResponseKind().(*kmsg.AlterShareGroupOffsetsResponse)
	respond := func(err *responseError) {
		if err != nil {
			resp.Topics = nil
			resp.ErrorCode, resp.ErrorMessage = err.fields()
		}
		s.c.out.reply(from.token, resp)
	}
	g, err := s.findIdle(req.GroupID, true)
	rows, changes := s.c.topics.alteredPartitions(req)
	resp.Topics = rows
	if err != nil || len(changes) == 0 {
		respond(err)
		return
	}
	topics, byTopic := maps.Clone(g.topics), map[env.UUID][]int32{}
	for _, x := range changes {
		byTopic[x.topicID] = append(byTopic[x.topicID], x.partition)
	}
	for _, t := range rows {
		if topics[t.TopicID].isDeleting {
			respond(describedError(kerr.CoordinatorLoadInProgress))
			return
		}
		topics.addInitializing(topicKey{t.Topic, t.TopicID}, byTopic[t.TopicID])
		delete(byTopic, t.TopicID)
	}
	s.c.out.logf(g.id, "setting the start offsets of %d partitions. Cause: AlterShareGroupOffsets from %v",
		len(changes), from)
	g.runRequested(&stateOperation{changes: changes}, topics, respond)
}

// alteredPartitions returns the rows of the response, and a change for each partition that exists. If a partition is
// named twice, its last offset counts.
func (c *topicCatalog) alteredPartitions(
	req *kmsg.AlterShareGroupOffsetsRequest,
) (rows []kmsg.AlterShareGroupOffsetsResponseTopic, changes []stateChange) {
	offsets := map[topicIDPartition]int64{}
	unknownCode, unknownMessage := errorf(kerr.UnknownTopicOrPartition, "no such partition").fields()
	for _, t := range req.Topics {
		id, _ := c.ID(t.Topic)
		row := kmsg.AlterShareGroupOffsetsResponseTopic{Topic: t.Topic, TopicID: id}
		for _, p := range t.Partitions {
			result := kmsg.AlterShareGroupOffsetsResponseTopicPartition{Partition: p.Partition}
			if p.Partition < 0 || p.Partition >= c.Partitions(id) {
				result.ErrorCode, result.ErrorMessage = unknownCode, unknownMessage
			} else {
				offsets[topicIDPartition{id, p.Partition}] = max(p.StartOffset, noStartOffset)
			}
			row.Partitions = append(row.Partitions, result)
		}
		rows = append(rows, row)
	}
	for _, p := range slices.SortedFunc(maps.Keys(offsets), topicIDPartition.compare) {
		changes = append(changes, stateChange{topicIDPartition: p, startOffset: offsets[p]})
	}
	return rows, changes
}

// deleteOffsets answers DeleteShareGroupOffsets v0. As in Kafka, topics with errors come last.
func (s *shareGroups) deleteOffsets(from requester, req *kmsg.DeleteShareGroupOffsetsRequest) {
	resp := req.ResponseKind().(*kmsg.DeleteShareGroupOffsetsResponse)
	respond := func(err *responseError) {
		if err != nil {
			resp.Topics = nil
			resp.ErrorCode, resp.ErrorMessage = err.fields()
		}
		s.c.out.reply(from.token, resp)
	}
	g, err := s.findIdle(req.GroupID, false)
	if err != nil {
		respond(err)
		return
	}
	deleted := stateTopics{}
	var refused []kmsg.DeleteShareGroupOffsetsResponseTopic
	code, message := errorf(kerr.UnknownTopicOrPartition, "the group has no offsets of this topic").fields()
	for _, t := range req.Topics {
		id, _ := s.c.topics.ID(t.Topic)
		state, hasState := g.topics[id]
		if !hasState {
			refused = append(refused,
				kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: t.Topic, ErrorCode: code, ErrorMessage: message})
		} else if _, isRepeat := deleted[id]; !isRepeat {
			deleted[id] = state
			resp.Topics = append(resp.Topics, kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: t.Topic, TopicID: id})
		}
	}
	resp.Topics = append(resp.Topics, refused...)
	if len(deleted) == 0 {
		respond(nil)
		return
	}
	s.c.out.logf(g.id, "deleting the offsets of %d topics. Cause: DeleteShareGroupOffsets from %v", len(deleted), from)
	g.deleteState(&stateOperation{}, deleted, respond)
}

// deleteState runs an operation that deletes the state of topics.
func (g *shareGroup) deleteState(o *stateOperation, deleted stateTopics, respond func(*responseError)) {
	topics := maps.Clone(g.topics)
	for _, t := range deleted.sorted() {
		topics[t.id] = stateTopic{topicKey: t.topicKey, isDeleting: true}
		o.changes = append(o.changes, g.pendingChanges(topics[t.id])...)
	}
	g.runRequested(o, topics, respond)
}

// deleteWithState deletes the state of all partitions, and then the group. If the coordinator changes in between, an
// empty group without state remains.
func (g *shareGroup) deleteWithState(respond func(*kerr.Error)) {
	if err := g.validateDelete(); err != nil {
		respond(err)
		return
	}
	g.deleteState(&stateOperation{deletesGroup: true}, g.topics, func(err *responseError) {
		code, _ := err.fields()
		respond(kerr.TypedErrorForCode(code))
	})
}
