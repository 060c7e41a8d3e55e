package meta

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Types of election that a request can ask for (KIP-460).
const (
	preferredElection int8 = 0
	uncleanElection   int8 = 1
)

// Errors of a partition. Like errUnknownPartition they do not name it.
var (
	errElectionNotNeeded = errorf(kerr.ElectionNotNeeded, "the partition has such a leader")
	errNoPreferredLeader = errorf(kerr.PreferredLeaderNotAvailable, "the preferred leader is not available")
	errNoEligibleLeader  = errorf(kerr.EligibleLeadersNotAvailable, "no available replica could lead")
)

// ElectLeaders decides on elections that an administrator requests (API key 43, v0 to v2;
// KIP-183, KIP-460): of the preferred replica, or of an available replica for partitions
// without a leader, which may lose committed records (see LogEnd). If Topics is nil, all partitions are
// meant, and the response leaves out those that need no election.
//
// Errors of the request: INVALID_REQUEST (unknown type). Errors of a partition:
// UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED, PREFERRED_LEADER_NOT_AVAILABLE,
// ELIGIBLE_LEADERS_NOT_AVAILABLE.
func (c *Controller) ElectLeaders(req *kmsg.ElectLeadersRequest) ([]Record, *kmsg.ElectLeadersResponse) {
	resp := req.ResponseKind().(*kmsg.ElectLeadersResponse)
	resp.Topics = []kmsg.ElectLeadersResponseTopic{}
	if req.ElectionType != preferredElection && req.ElectionType != uncleanElection {
		return nil, invalidElectionType(req, resp)
	}
	d := c.draft()
	topics := req.Topics
	if topics == nil {
		topics = c.allPartitions()
	}
	for i := range topics {
		to := kmsg.NewElectLeadersResponseTopic()
		to.Topic, to.Partitions = topics[i].Topic, []kmsg.ElectLeadersResponseTopicPartition{}
		for _, index := range topics[i].Partitions {
			err := d.electRequested(topics[i].Topic, index, req.ElectionType)
			if req.Topics == nil && err != nil && err.code == kerr.ElectionNotNeeded {
				continue
			}
			p := kmsg.ElectLeadersResponseTopicPartition{Partition: index}
			err.fill(&p.ErrorCode, &p.ErrorMessage)
			to.Partitions = append(to.Partitions, p)
		}
		resp.Topics = append(resp.Topics, to)
	}
	return d.records, resp
}

// invalidElectionType sets the error for an unknown type of election, for the request and
// for each partition.
func invalidElectionType(req *kmsg.ElectLeadersRequest, resp *kmsg.ElectLeadersResponse) *kmsg.ElectLeadersResponse {
	resp.ErrorCode = kerr.InvalidRequest.Code
	err := errorf(kerr.InvalidRequest, "unknown election type %d", req.ElectionType)
	for i := range req.Topics {
		to := kmsg.ElectLeadersResponseTopic{Topic: req.Topics[i].Topic}
		for _, index := range req.Topics[i].Partitions {
			p := kmsg.ElectLeadersResponseTopicPartition{Partition: index}
			err.fill(&p.ErrorCode, &p.ErrorMessage)
			to.Partitions = append(to.Partitions, p)
		}
		resp.Topics = append(resp.Topics, to)
	}
	return resp
}

// allPartitions returns all partitions in the form of an ElectLeaders request.
func (c *Controller) allPartitions() (all []kmsg.ElectLeadersRequestTopic) {
	for t := range c.image.Topics() {
		from := kmsg.ElectLeadersRequestTopic{Topic: t.Name}
		for i := range t.Partitions {
			from.Partitions = append(from.Partitions, t.Partitions[i].Index)
		}
		all = append(all, from)
	}
	return all
}

// electRequested elects a leader on request. kind is preferredElection or uncleanElection.
func (d *draft) electRequested(topic string, index int32, kind int8) *responseError {
	t := d.image.Topic(topic)
	if t == nil || t.Partition(index) == nil {
		return errUnknownPartition
	}
	p := d.partition(t, t.Partition(index))
	switch {
	case kind == preferredElection && p.Leader == p.Replicas[0], kind == uncleanElection && p.Leader != NoLeader:
		return errElectionNotNeeded
	}
	if id := d.awaitedReplica(t, p); kind == uncleanElection && id != NoLeader {
		return errorf(kerr.EligibleLeadersNotAvailable,
			"broker %d is still opening its log, which may be the longest: try again", id)
	}
	next := stateOf(p)
	next.election = electPreferred
	if kind == uncleanElection {
		next.election = electUnclean
	}
	switch {
	case d.changePartition(t, p, next):
		return nil
	case kind == preferredElection:
		return errNoPreferredLeader
	}
	return errNoEligibleLeader
}
