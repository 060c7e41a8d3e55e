package group

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// join answers the JoinGroup of a member that speaks the classic protocol. The response is
// sent at once: the member gets the next step towards its target, and need not wait for
// others.
func (g *consumerGroup) join(from requester, req *kmsg.JoinGroupRequest) {
	if err := g.processJoin(from, req); err != nil {
		g.c.replyJoinError(from, req, "", err.code)
	}
}

// processJoin processes the JoinGroup, and replies unless it returns an error.
func (g *consumerGroup) processJoin(from requester, req *kmsg.JoinGroupRequest) *responseError {
	id := req.MemberID
	if id == "" {
		id = env.NewUUID(g.c.rand).String()
	}
	subscription, err := g.validateJoin(id, req)
	if err != nil {
		return err
	}
	if req.MemberID == "" && req.InstanceID == nil && req.Version >= 4 {
		g.c.replyJoinError(from, req, id, kerr.MemberIDRequired)
		return nil
	}
	old := g.staticMember(req.InstanceID)
	if req.MemberID == "" && old != nil && old.metadata.classic == nil && g.canDowngrade([]string{old.id}, 1) {
		return g.downgradeForStaticMember(from, req, old)
	}
	u := &memberUpdate{g: g}
	if err := u.findOrCreateClassicMember(id, req); err != nil {
		return err
	}
	return u.joinClassicMember(from, req, subscription)
}

// validateJoin returns the member's subscription, or an error if the member cannot join
// this group.
func (g *consumerGroup) validateJoin(
	id string, req *kmsg.JoinGroupRequest,
) (subscription kmsg.ConsumerMemberMetadata, err *responseError) {
	if g.c.config.migrationPolicyIs("disabled") {
		return subscription, errorf(kerr.InconsistentGroupProtocol, "group.consumer.migration.policy is disabled")
	}
	if err := g.checkCapacity(id, req.InstanceID); err != nil {
		return subscription, err
	}
	if req.ProtocolType != consumerProtocolType || !g.supportsProtocols(req.Protocols) {
		return subscription, errorf(kerr.InconsistentGroupProtocol, "the member's protocols are not supported")
	}
	subscription, bad := g.c.allowedSubscription(req.Protocols)
	if bad == errSubscriptionTooLarge { // like any other record that fits into no batch
		return subscription, errorf(kerr.UnknownServerError, "%v", bad)
	}
	if bad != nil {
		return subscription, errorf(kerr.InconsistentGroupProtocol, "%v", bad)
	}
	return subscription, nil
}

// allowedSubscription returns the subscription of the requesting classic member, without the topics that
// it may not describe. These are no error: a classic client expects that from Metadata, and may go on
// with its other topics.
func (c *Coordinator) allowedSubscription(
	protocols []kmsg.JoinGroupRequestProtocol,
) (kmsg.ConsumerMemberMetadata, error) {
	subscription, err := c.parseSubscription(protocols[0].Metadata)
	subscription.Topics = visibleTopics(subscription.Topics, c.SeesTopic)
	return subscription, err
}

// hasOtherPermissions reports whether the requesting classic member would be subscribed to other topics
// if it joined again.
func (c *Coordinator) hasOtherPermissions(m *consumerMember) bool {
	if c.SeesTopic == nil || len(m.metadata.classic.protocols) == 0 {
		return false
	}
	subscription, err := c.allowedSubscription(m.metadata.classic.protocols)
	return err == nil && !slices.Equal(sortedUnique(subscription.Topics), m.metadata.topics)
}

// supportsProtocols reports whether all classic members support one of the protocols.
func (g *consumerGroup) supportsProtocols(protocols []kmsg.JoinGroupRequestProtocol) bool {
	known, classics := map[string]int{}, 0
	for _, m := range g.sortedMembers() {
		if m.metadata.classic != nil {
			classics++
			for _, p := range m.metadata.classic.protocols {
				known[p.Name]++
			}
		}
	}
	return slices.ContainsFunc(protocols, func(p kmsg.JoinGroupRequestProtocol) bool {
		return known[p.Name] == classics
	})
}

// findOrCreateClassicMember sets the member that sent the JoinGroup. A static member
// without a member id has restarted: it replaces the one with its instance id.
func (u *memberUpdate) findOrCreateClassicMember(id string, req *kmsg.JoinGroupRequest) *responseError {
	old := u.g.staticMember(req.InstanceID)
	switch {
	case req.InstanceID != nil && req.MemberID != "":
		if err := validateInstance(old, id, *req.InstanceID); err != nil {
			return err
		}
		u.setMember(old)
	case old != nil:
		u.replaceStaticMember(old, id)
	case u.g.members[id] != nil:
		u.setMember(u.g.members[id])
	default:
		u.setMember(newConsumerMember(id))
	}
	return nil
}

// joinClassicMember processes the JoinGroup like a heartbeat of the consumer protocol, and
// replies. The epoch of the member is its generation.
func (u *memberUpdate) joinClassicMember(
	from requester, req *kmsg.JoinGroupRequest, subscription kmsg.ConsumerMemberMetadata,
) *responseError {
	u.after.metadata.updateFromJoin(from.client, req, subscription)
	changed, epoch, err := u.updateSubscription()
	if err != nil {
		return err
	}
	if err := u.reconcile(u.updateTarget(epoch), changed, u.g.c.topics.ownedInSubscription(&subscription)); err != nil {
		return err
	}
	if err := u.write(); err != nil {
		return err
	}
	u.g.cancelExpected(u.after.id, expectJoin)
	u.g.renewSession(u.after)
	u.g.expectClassicRequest(u.after, expectSync)
	resp := req.ResponseKind().(*kmsg.JoinGroupResponse)
	resp.MemberID = u.after.id
	resp.Generation = u.after.current.epoch
	resp.ProtocolType = new(consumerProtocolType)
	resp.Protocol = &req.Protocols[0].Name
	u.g.c.out.reply(from.token, resp)
	return nil
}

// updateFromJoin sets the metadata from a JoinGroup and the subscription in it.
func (v *memberMetadata) updateFromJoin(
	client Caller, req *kmsg.JoinGroupRequest, subscription kmsg.ConsumerMemberMetadata,
) {
	v.client, v.regex, v.topics = client, "", sortedUnique(subscription.Topics)
	v.classic = &classicMemberMetadata{req.SessionTimeoutMillis, req.Protocols}
	v.instanceID = cmp.Or(req.InstanceID, v.instanceID)
	if deref(subscription.Rack) != "" {
		v.rackID = subscription.Rack
	}
	v.rebalanceTimeoutMs = req.RebalanceTimeoutMillis
	if req.Version == 0 {
		v.rebalanceTimeoutMs = req.SessionTimeoutMillis
	}
}
