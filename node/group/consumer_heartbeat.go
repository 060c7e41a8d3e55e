package group

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// responseError is an error of a response: its code, and a message for the client, which
// may be empty.
type responseError struct {
	code    *kerr.Error
	message string
}

// errorf returns an error with a formatted message.
func errorf(code *kerr.Error, format string, args ...any) *responseError {
	return &responseError{code, fmt.Sprintf(format, args...)}
}

// fields returns the error as a response has it. e may be nil.
func (e *responseError) fields() (code int16, message *string) {
	switch {
	case e == nil:
		return 0, nil
	case e.message == "":
		return e.code.Code, nil
	}
	return e.code.Code, &e.message
}

// consumerGroupHeartbeat answers ConsumerGroupHeartbeat v0 and v1.
func (c *Coordinator) consumerGroupHeartbeat(from requester, req *kmsg.ConsumerGroupHeartbeatRequest) {
	resp := req.ResponseKind().(*kmsg.ConsumerGroupHeartbeatResponse)
	if err := c.handleConsumerHeartbeat(from.client, req, resp); err != nil {
		resp = req.ResponseKind().(*kmsg.ConsumerGroupHeartbeatResponse)
		resp.ErrorCode, resp.ErrorMessage = err.fields()
	}
	c.out.reply(from.token, resp)
}

// handleConsumerHeartbeat processes a heartbeat and fills the response. The response
// contains the assignment if it has changed, if the member joins, or if the request was
// complete (a client sends all fields after a lost response).
func (c *Coordinator) handleConsumerHeartbeat(
	client Caller, req *kmsg.ConsumerGroupHeartbeatRequest, resp *kmsg.ConsumerGroupHeartbeatResponse,
) *responseError {
	if c.config.ClassicOnly {
		return &responseError{code: kerr.UnsupportedVersion}
	}
	if err := c.validateHeartbeat(req); err != nil {
		return err
	}
	if req.MemberEpoch < 0 {
		return c.leaveConsumerGroup(req, resp)
	}
	u, err := c.newMemberUpdate(req.Group, req.MemberEpoch == joinEpoch)
	if err != nil {
		return err
	}
	if err := u.heartbeat(client, req); err != nil {
		return err
	}
	resp.MemberID, resp.MemberEpoch = &u.after.id, u.after.current.epoch
	resp.HeartbeatIntervalMillis = int32(c.config.ConsumerTiming(req.Group).HeartbeatInterval.Milliseconds())
	full := req.RebalanceTimeoutMillis != -1 && req.Topics != nil &&
		(req.SubscribedTopicNames != nil || req.SubscribedTopicRegex != nil)
	if full || req.MemberEpoch == joinEpoch ||
		!slices.EqualFunc(u.before.current.assigned, u.after.current.assigned, samePartition) {
		resp.Assignment = responseAssignment(u.after.current.assigned)
	}
	return nil
}

// samePartition reports whether the partitions are the same, whatever their epochs.
func samePartition(a, b assignedPartition) bool { return a.topicIDPartition == b.topicIDPartition }

// responseAssignment returns the assignment in the form of a heartbeat response.
func responseAssignment(h assignedPartitions) *kmsg.ConsumerGroupHeartbeatResponseAssignment {
	a := kmsg.NewConsumerGroupHeartbeatResponseAssignment()
	for _, row := range h.byTopic() {
		a.Topics = append(a.Topics, kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic{
			TopicID:    row[0].topicID,
			Partitions: row.partitions(),
		})
	}
	return &a
}

// validateHeartbeat checks what does not depend on the group's state. Names must fit into
// the keys of records, whose lengths are int16.
func (c *Coordinator) validateHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest) *responseError {
	needsID := req.Version >= 1 || req.MemberEpoch > 0 || req.MemberEpoch == leaveEpoch
	switch {
	case needsID && isBlank(&req.MemberID):
		return errorf(kerr.InvalidRequest, "the member id is empty")
	case isBlank(&req.Group):
		return errorf(kerr.InvalidRequest, "the group id is empty")
	case isBlank(req.InstanceID):
		return errorf(kerr.InvalidRequest, "the instance id is empty")
	case isBlank(req.RackID):
		return errorf(kerr.InvalidRequest, "the rack id is empty")
	case max(len(req.Group), len(req.MemberID), len(deref(req.SubscribedTopicRegex))) > math.MaxInt16:
		return errorf(kerr.InvalidRequest,
			"group id, member id and regular expression must not be longer than %d bytes", math.MaxInt16)
	case req.MemberEpoch == staticLeaveEpoch && req.InstanceID == nil:
		return errorf(kerr.InvalidRequest, "the instance id is missing: only static members can leave temporarily")
	case req.MemberEpoch < staticLeaveEpoch:
		return errorf(kerr.InvalidRequest, "invalid member epoch %d: it must not be less than -2", req.MemberEpoch)
	}
	if err := validateJoinHeartbeat(req); err != nil {
		return err
	}
	if a := req.ServerAssignor; a != nil && !slices.Contains(c.config.ConsumerAssignors, *a) {
		return errorf(kerr.UnsupportedAssignor, "unsupported assignor %q; supported are %s",
			*a, strings.Join(c.config.ConsumerAssignors, ", "))
	}
	return nil
}

// validateJoinHeartbeat checks the fields that are required when a member joins.
func validateJoinHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest) *responseError {
	switch {
	case req.MemberEpoch != joinEpoch:
	case req.RebalanceTimeoutMillis == -1:
		return errorf(kerr.InvalidRequest, "a member that joins must send its rebalance timeout")
	case req.Topics == nil || len(req.Topics) > 0:
		return errorf(kerr.InvalidRequest, "a member that joins must send an empty list of owned partitions")
	case req.SubscribedTopicNames == nil && req.SubscribedTopicRegex == nil:
		return errorf(kerr.InvalidRequest, "a member that joins must send topic names or a regular expression")
	}
	return nil
}

// isBlank reports whether a string is present and has no visible character.
func isBlank(s *string) bool { return s != nil && strings.TrimSpace(*s) == "" }

// deref returns the string, or "" for nil.
func deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// heartbeat processes a heartbeat in the order of KIP-848: subscription, group epoch,
// target assignment, reconciliation of this member.
func (u *memberUpdate) heartbeat(client Caller, req *kmsg.ConsumerGroupHeartbeatRequest) *responseError {
	id := req.MemberID
	if err := u.g.checkCapacity(id, req.InstanceID); err != nil {
		return err
	}
	if id == "" {
		id = env.NewUUID(u.g.c.rand).String()
	}
	owned := reportedPartitions(req.Topics)
	if err := u.findOrCreateMember(id, req.InstanceID, req.MemberEpoch, owned); err != nil {
		return err
	}
	u.after.metadata.updateFrom(client, req)
	changed, epoch, err := u.updateSubscription()
	if err != nil {
		return err
	}
	target := u.updateTarget(epoch)
	if err := u.reconcile(target, changed, owned); err != nil {
		return err
	}
	if err := u.write(); err != nil {
		return err
	}
	u.g.renewSession(u.after)
	return nil
}

// updateFrom sets the fields that a heartbeat contains. Absent fields keep their values.
func (v *memberMetadata) updateFrom(client Caller, req *kmsg.ConsumerGroupHeartbeatRequest) {
	v.client, v.classic = client, nil
	v.instanceID = cmp.Or(req.InstanceID, v.instanceID)
	v.rackID = cmp.Or(req.RackID, v.rackID)
	if req.RebalanceTimeoutMillis != -1 {
		v.rebalanceTimeoutMs = req.RebalanceTimeoutMillis
	}
	v.assignor = cmp.Or(req.ServerAssignor, v.assignor)
	if req.SubscribedTopicNames != nil {
		v.topics = sortedUnique(req.SubscribedTopicNames)
	}
	if req.SubscribedTopicRegex != nil {
		v.regex = *req.SubscribedTopicRegex
	}
}

// reportedPartitions returns the partitions that a member reports to own; nil if the
// request leaves them out, which means that they have not changed.
func reportedPartitions(topics []kmsg.ConsumerGroupHeartbeatRequestTopic) []topicIDPartition {
	if topics == nil {
		return nil
	}
	owned := []topicIDPartition{}
	for _, t := range topics {
		for _, p := range t.Partitions {
			owned = append(owned, topicIDPartition{t.TopicID, p})
		}
	}
	return owned
}
