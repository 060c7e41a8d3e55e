package active

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/access/quota"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// decider returns the records of a change and its response.
type decider = func() ([]meta.Record, kmsg.Response)

// Handle handles a request that is authorized, from this node or another one. This node must be active. from is the
// client or the other node, and nil for a request of this node itself.
//
// done gets the error NOT_CONTROLLER if nothing was changed, and REQUEST_TIMED_OUT if that is unknown.
func (c *Controller) Handle(from *wire.Sender, req kmsg.Request, done func(kmsg.Response, *kerr.Error)) {
	q := c.queue // the epoch may end before the request is proposed
	cause := func() reason { return reasonOf(from, req) }
	reply := func(resp kmsg.Response) {
		if change := describeVoterChange(req, resp); change != "" {
			cause().log(c.node.Out, env.Info, change)
		}
		done(resp, nil)
	}
	propose := func() {
		decide := func() ([]meta.Record, kmsg.Response) { return c.decideFor(from, req) }
		if (from == nil && wire.TopicOwnerIn(req) == "") || wire.IsOnlyForNodes(req.Key()) {
			q.propose(&proposal{decide: decide, done: done, reason: cause})
		} else {
			decide = c.withinImageLimit(from, req, decide)
			q.proposeForClient(&proposal{decide: decide, done: done, reason: cause, key: req.Key()})
		}
	}
	switch req := req.(type) {
	case *kmsg.AddRaftVoterRequest:
		c.voters.add(req, reply)
	case *kmsg.RemoveRaftVoterRequest:
		c.voters.remove(req, reply)
	case *kmsg.UnregisterControllerRequest:
		reply(c.voters.unregister(req))
	case *kmsg.DescribeQuorumRequest:
		reply(c.describeQuorum(req))
	case *wire.PrefixSizesRequest:
		reply(c.sizes.report(c.node.Now.Mono, c.node.Image, req))
	case *kmsg.ElectLeadersRequest:
		hasLogEnds := func() bool { return !c.decisions.AwaitsLogEnds(req) }
		pollUntil(c.node, c.log.Replica, logEndsTimeout, hasLogEnds, func(bool) { propose() })
	default:
		propose()
	}
}

// withinImageLimit returns a decider that charges a request to its client, or refuses it if the client's part of the
// metadata is used up.
func (c *Controller) withinImageLimit(from *wire.Sender, req kmsg.Request, decide decider) decider {
	return func() ([]meta.Record, kmsg.Response) {
		c.decisions.TakeRefusal() // of a node's own request
		records, resp := decide()
		client := c.clientOf(from, req)
		refusal := c.decisions.TakeRefusal()
		if refusal != nil {
			c.refusals.Add(c.node.Machine, client, wire.KeyName(req.Key()), refusal)
		}
		records, refusal = c.decisions.Charge(client, records)
		if refusal != nil {
			c.refusals.Add(c.node.Machine, client, wire.KeyName(req.Key()), refusal)
			return nil, wire.ErrorResponseWithMessage(req, kerr.PolicyViolation.Code, refusal.Message)
		}
		return records, resp
	}
}

// clientOf returns the client to which a request is charged: its sender, or the tenant for which a node sends it.
func (c *Controller) clientOf(from *wire.Sender, req kmsg.Request) limit.Client {
	if owner := wire.TopicOwnerIn(req); owner != "" && (from == nil || c.authorizer.IsNode(*from)) {
		return limit.Tenant(owner)
	}
	return c.authorizer.Client(*from)
}

// decideFor is decide with what depends on the sender: the audit log of ACLs, the writer of dead letters, and
// controller_mutation_rate.
func (c *Controller) decideFor(from *wire.Sender, req kmsg.Request) ([]meta.Record, kmsg.Response) {
	switch req.(type) {
	case *kmsg.CreateACLsRequest, *kmsg.DeleteACLsRequest:
		return c.decideACLs(from, req)
	case *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		if c.authorizer != nil {
			c.decisions.SetConfigClient(from)
			defer c.decisions.SetConfigClient(nil)
		}
	}
	since := wire.APIForKey(req.Key()).MutationQuotaSince
	if from == nil || since == 0 {
		return c.decide(req)
	}
	client := quota.Client{Principal: from.Principal, ID: from.ClientID}
	return c.decisions.WithQuota(c.node.Now.Mono, client, req, since, c.decide)
}

// decide returns the records that a request causes, and the response.
func (c *Controller) decide(body kmsg.Request) ([]meta.Record, kmsg.Response) {
	d := c.decisions
	switch req := body.(type) {
	case *kmsg.CreateTopicsRequest:
		return decision(d.CreateTopics(req))
	case *kmsg.DeleteTopicsRequest:
		return decision(d.DeleteTopics(req))
	case *kmsg.CreatePartitionsRequest:
		return decision(d.CreatePartitions(req))
	case *kmsg.IncrementalAlterConfigsRequest:
		return decision(d.IncrementalAlterConfigs(req))
	case *kmsg.AlterConfigsRequest:
		return decision(d.AlterConfigs(req))
	case *kmsg.AlterClientQuotasRequest:
		return decision(d.AlterClientQuotas(req))
	case *kmsg.AllocateProducerIDsRequest:
		return decision(d.AllocateProducerIDs(req))
	case *kmsg.AlterUserSCRAMCredentialsRequest:
		return decision(d.AlterCredentials(req))
	case *kmsg.ElectLeadersRequest:
		return decision(d.ElectLeaders(req))
	case *kmsg.AlterPartitionAssignmentsRequest:
		return decision(d.AlterPartitionReassignments(req))
	case *kmsg.ListPartitionReassignmentsRequest:
		return nil, d.ListPartitionReassignments(req)
	case *kmsg.UnregisterBrokerRequest:
		return decision(d.UnregisterBroker(req))
	case *kmsg.UpdateFeaturesRequest:
		return decision(d.UpdateFeatures(req))
	}
	return c.decideForBroker(body)
}

// decideForBroker handles the requests that brokers send on their own behalf.
func (c *Controller) decideForBroker(body kmsg.Request) ([]meta.Record, kmsg.Response) {
	d := c.decisions
	switch req := body.(type) {
	case *kmsg.BrokerRegistrationRequest:
		offset := c.log.Replica.Voter().NextOffset()
		if c.log.Replica.IsOnlyVoter() && req.BrokerID == c.node.ID() {
			return decision(d.RegisterStandalone(req, offset))
		}
		return decision(d.RegisterBroker(c.node.Now.Mono, req, offset))
	case *kmsg.BrokerHeartbeatRequest:
		return decision(d.BrokerHeartbeat(c.node.Now.Mono, req))
	case *kmsg.AlterPartitionRequest:
		return decision(d.AlterPartition(req))
	case *kmsg.AssignReplicasToDirsRequest:
		return decision(d.AssignReplicasToDirs(req))
	case *wire.ReplicaLostRequest:
		return c.replicaLost(req)
	case *wire.AlterRemoteLogRequest:
		return c.alterRemoteLog(req)
	}
	return nil, wire.ErrorResponse(body, kerr.UnsupportedVersion.Code)
}

// decision converts the response to the interface kmsg.Response.
func decision[R kmsg.Response](records []meta.Record, resp R) ([]meta.Record, kmsg.Response) {
	return records, resp
}

// replicaLost decides on the report that a replica, or a leader, lacks records.
func (c *Controller) replicaLost(req *wire.ReplicaLostRequest) (records []meta.Record, _ kmsg.Response) {
	d, err := c.decisions, (*kerr.Error)(nil)
	switch req.Leader {
	case wire.LostReplica:
		records, err = d.ReplicaLost(req.BrokerID, req.BrokerEpoch, req.TopicID, req.Partition)
	case wire.DamagedReplica:
		records, err = d.ReplicaDamaged(req.BrokerID, req.BrokerEpoch, req.TopicID, req.Partition)
	case wire.ReopenedLeader:
		records, err = d.RenewLeaderEpoch(req.BrokerID, req.BrokerEpoch, req.TopicID, req.Partition)
	default:
		records, err = d.LeaderLost(req.BrokerID, req.BrokerEpoch, req.TopicID, req.Partition, req.Leader)
	}
	resp := &wire.ReplicaLostResponse{}
	if err != nil {
		resp.ErrorCode = err.Code
	}
	return records, resp
}

// alterRemoteLog records what a leader has uploaded or dropped.
func (c *Controller) alterRemoteLog(req *wire.AlterRemoteLogRequest) ([]meta.Record, kmsg.Response) {
	decoded, _ := meta.Decode(req.Proposal) // nil after an error
	proposal, isValid := decoded.(*meta.RemoteLogRecord)
	if !isValid {
		return nil, &wire.AlterRemoteLogResponse{ErrorCode: kerr.InvalidRequest.Code}
	}
	records, err := c.decisions.AlterRemoteLog(req.BrokerID, req.BrokerEpoch, req.LeaderEpoch, proposal)
	if err != nil {
		return nil, &wire.AlterRemoteLogResponse{ErrorCode: err.Code}
	}
	return records, &wire.AlterRemoteLogResponse{}
}
