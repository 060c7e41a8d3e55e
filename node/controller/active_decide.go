package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/quota"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/wire"
)

// handle handles a request to the active controller, from this node or another one. Errors are
// those of a proposal. from is the client or the other node, and nil for a request of this node itself.
func (a *activeController) handle(from *wire.Sender, req kmsg.Request, done func(kmsg.Response, *kerr.Error)) {
	reply := func(resp kmsg.Response) { done(resp, nil) }
	propose := func(decide decider) {
		if from == nil || isOnlyForNodes(req.Key()) {
			a.propose(proposal{decide: decide, done: done})
			return
		}
		a.enqueue(&a.clientQueue, &proposal{decide: a.withinImageLimit(req, decide), done: done, key: req.Key()})
	}
	switch req := req.(type) {
	case *kmsg.AddRaftVoterRequest:
		a.c.addVoter(req, reply)
	case *kmsg.CreateACLsRequest, *kmsg.DeleteACLsRequest:
		propose(func() ([]meta.Record, kmsg.Response) { return a.c.decideACLs(from, req) })
	case *kmsg.RemoveRaftVoterRequest:
		a.c.removeVoter(req, reply)
	case *kmsg.ElectLeadersRequest:
		a.awaitLogEnds(req, func() { propose(func() ([]meta.Record, kmsg.Response) { return a.decideWithinQuota(from, req) }) })
	case *kmsg.DescribeQuorumRequest:
		reply(a.c.describeQuorum(req))
	default:
		propose(func() ([]meta.Record, kmsg.Response) { return a.decideWithinQuota(from, req) })
	}
}

// decider returns the records of a change and its response.
type decider = func() ([]meta.Record, kmsg.Response)

// withinImageLimit returns a decider that refuses a client's request if the metadata would become too large.
func (a *activeController) withinImageLimit(req kmsg.Request, decide decider) decider {
	return func() ([]meta.Record, kmsg.Response) {
		records, resp := decide()
		if err := a.c.image.CheckGrowth(records); err != nil {
			a.c.Out.Logf(env.Warn, "%s is refused: %v", wire.KeyName(req.Key()), err)
			return nil, wire.ErrorResponse(req, kerr.PolicyViolation.Code)
		}
		return records, resp
	}
}

// decideWithinQuota is decide with the controller_mutation_rate of the request's sender.
func (a *activeController) decideWithinQuota(from *wire.Sender, req kmsg.Request) ([]meta.Record, kmsg.Response) {
	since := wire.APIForKey(req.Key()).MutationQuotaSince
	if from == nil || since == 0 {
		return a.decide(req)
	}
	client := quota.Client{Principal: from.Principal, ID: from.ClientID}
	return a.c.decisions.WithQuota(a.c.Now.Mono, client, req, since, a.decide)
}

// decide returns the records that a request causes, and the response.
func (a *activeController) decide(body kmsg.Request) ([]meta.Record, kmsg.Response) {
	d := a.c.decisions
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
		records, resp := d.AlterClientQuotas(req)
		if mutant.On("J24") { // J24: as J16, for quotas
			records = a.postponeAllButFirst(records)
		}
		return records, resp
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
	return a.decideForBroker(body)
}

// decideForBroker handles the requests that brokers send on their own behalf.
func (a *activeController) decideForBroker(body kmsg.Request) ([]meta.Record, kmsg.Response) {
	c, d := a.c, a.c.decisions
	switch req := body.(type) {
	case *kmsg.BrokerRegistrationRequest:
		if c.isOnlyController() && req.BrokerID == c.config.NodeID {
			return decision(d.RegisterStandalone(req, c.quorum.NextOffset()))
		}
		return decision(d.RegisterBroker(c.Now.Mono, req, c.quorum.NextOffset()))
	case *kmsg.BrokerHeartbeatRequest:
		return decision(d.BrokerHeartbeat(c.Now.Mono, req))
	case *kmsg.AlterPartitionRequest:
		return decision(d.AlterPartition(req))
	case *kmsg.AssignReplicasToDirsRequest:
		return decision(d.AssignReplicasToDirs(req))
	case *wire.ReplicaLostRequest:
		return a.replicaLost(req)
	}
	return nil, wire.ErrorResponse(body, kerr.UnsupportedVersion.Code)
}

// decision converts the response to the interface kmsg.Response.
func decision[R kmsg.Response](records []meta.Record, resp R) ([]meta.Record, kmsg.Response) {
	return records, resp
}

// replicaLost removes a replica, or a leader, that lacks records from ISR and ELR.
func (a *activeController) replicaLost(req *wire.ReplicaLostRequest) (records []meta.Record, _ kmsg.Response) {
	d, err := a.c.decisions, (*kerr.Error)(nil)
	switch req.Leader {
	case wire.LostReplica:
		records, err = d.ReplicaLost(req.BrokerID, req.BrokerEpoch, req.TopicID, req.Partition)
	case wire.DamagedReplica:
		records, err = d.ReplicaDamaged(req.BrokerID, req.BrokerEpoch, req.TopicID, req.Partition)
	default:
		records, err = d.LeaderLost(req.BrokerID, req.BrokerEpoch, req.TopicID, req.Partition, req.Leader)
	}
	resp := &wire.ReplicaLostResponse{}
	if err != nil {
		resp.ErrorCode = err.Code
	}
	return records, resp
}
