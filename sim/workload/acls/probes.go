package acls

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// accessProbes has a function for each API. It returns a request, and tells the probe which permissions Kafka
// requires for it. What is allowed must be harmless: it reads, names something that does not exist, or is invalid.
// nil means that there is no such request now.
var accessProbes = map[kmsg.Key]func(*accessProbe) kmsg.Request{
	kmsg.Produce:              (*accessProbe).produce,
	kmsg.Fetch:                (*accessProbe).fetch,
	kmsg.ShareFetch:           (*accessProbe).shareFetch,
	kmsg.ShareAcknowledge:     (*accessProbe).shareAcknowledge,
	kmsg.ListOffsets:          (*accessProbe).listOffsets,
	kmsg.DeleteRecords:        (*accessProbe).deleteRecords,
	kmsg.OffsetForLeaderEpoch: (*accessProbe).offsetForLeaderEpoch,
	kmsg.DescribeProducers:    (*accessProbe).describeProducers,

	kmsg.Metadata:                (*accessProbe).metadata,
	kmsg.DescribeTopicPartitions: (*accessProbe).describeTopicPartitions,
	kmsg.CreateTopics:            (*accessProbe).createTopics,
	kmsg.DeleteTopics:            (*accessProbe).deleteTopics,
	kmsg.CreatePartitions:        (*accessProbe).createPartitions,
	kmsg.DescribeConfigs:         (*accessProbe).describeConfigs,
	kmsg.AlterConfigs:            (*accessProbe).alterConfigs,
	kmsg.IncrementalAlterConfigs: (*accessProbe).incrementalAlterConfigs,

	kmsg.FindCoordinator:        (*accessProbe).findCoordinator,
	kmsg.JoinGroup:              (*accessProbe).joinGroup,
	kmsg.SyncGroup:              (*accessProbe).syncGroup,
	kmsg.Heartbeat:              (*accessProbe).heartbeat,
	kmsg.LeaveGroup:             (*accessProbe).leaveGroup,
	kmsg.ConsumerGroupHeartbeat: (*accessProbe).consumerGroupHeartbeat,
	kmsg.ListGroups:             (*accessProbe).listGroups,
	kmsg.DescribeGroups:         (*accessProbe).describeGroups,
	kmsg.ConsumerGroupDescribe:  (*accessProbe).consumerGroupDescribe,
	kmsg.DeleteGroups:           (*accessProbe).deleteGroups,
	kmsg.OffsetCommit:           (*accessProbe).offsetCommit,
	kmsg.OffsetFetch:            (*accessProbe).offsetFetch,
	kmsg.OffsetDelete:           (*accessProbe).offsetDelete,

	kmsg.ShareGroupHeartbeat:       (*accessProbe).shareGroupHeartbeat,
	kmsg.ShareGroupDescribe:        (*accessProbe).shareGroupDescribe,
	kmsg.DescribeShareGroupOffsets: (*accessProbe).describeShareGroupOffsets,
	kmsg.AlterShareGroupOffsets:    (*accessProbe).alterShareGroupOffsets,
	kmsg.DeleteShareGroupOffsets:   (*accessProbe).deleteShareGroupOffsets,

	kmsg.InitProducerID:       (*accessProbe).initProducerID,
	kmsg.AddPartitionsToTxn:   (*accessProbe).addPartitionsToTxn,
	kmsg.AddOffsetsToTxn:      (*accessProbe).addOffsetsToTxn,
	kmsg.TxnOffsetCommit:      (*accessProbe).txnOffsetCommit,
	kmsg.EndTxn:               (*accessProbe).endTxn,
	kmsg.WriteTxnMarkers:      (*accessProbe).writeTxnMarkers,
	kmsg.DescribeTransactions: (*accessProbe).describeTransactions,
	kmsg.ListTransactions:     (*accessProbe).listTransactions,

	kmsg.InitializeShareGroupState: onCluster(opClusterAction, kmsg.InitializeShareGroupStateRequest{
		Topics: []kmsg.InitializeShareGroupStateRequestTopic{
			{Partitions: make([]kmsg.InitializeShareGroupStateRequestTopicPartition, 1)},
		},
	}),
	kmsg.ReadShareGroupState: onCluster(opClusterAction, kmsg.ReadShareGroupStateRequest{
		Topics: []kmsg.ReadShareGroupStateRequestTopic{
			{Partitions: make([]kmsg.ReadShareGroupStateRequestTopicPartition, 1)},
		},
	}),
	kmsg.WriteShareGroupState: onCluster(opClusterAction, kmsg.WriteShareGroupStateRequest{
		Topics: []kmsg.WriteShareGroupStateRequestTopic{
			{Partitions: make([]kmsg.WriteShareGroupStateRequestTopicPartition, 1)},
		},
	}),
	kmsg.DeleteShareGroupState: onCluster(opClusterAction, kmsg.DeleteShareGroupStateRequest{
		Topics: []kmsg.DeleteShareGroupStateRequestTopic{
			{Partitions: make([]kmsg.DeleteShareGroupStateRequestTopicPartition, 1)},
		},
	}),
	kmsg.ReadShareGroupStateSummary: onCluster(opClusterAction, kmsg.ReadShareGroupStateSummaryRequest{
		Topics: []kmsg.ReadShareGroupStateSummaryRequestTopic{
			{Partitions: make([]kmsg.ReadShareGroupStateSummaryRequestTopicPartition, 1)},
		},
	}),

	kmsg.ApiVersions:      unrestricted(kafka.APIVersionsRequest),
	kmsg.SASLHandshake:    unrestricted(kmsg.SASLHandshakeRequest{Mechanism: "PLAIN"}),
	kmsg.SASLAuthenticate: unrestricted(kmsg.SASLAuthenticateRequest{}),
	kmsg.DescribeCluster:  (*accessProbe).describeCluster,
	kmsg.DescribeLogDirs:  (*accessProbe).describeLogDirs,

	kmsg.DescribeUserSCRAMCredentials: onCluster(opDescribe, kmsg.DescribeUserSCRAMCredentialsRequest{}),
	kmsg.ListPartitionReassignments:   onCluster(opDescribe, kmsg.ListPartitionReassignmentsRequest{}),
	kmsg.DescribeQuorum:               onCluster(opDescribe, kafka.DescribeQuorumRequest),
	kmsg.DescribeACLs: onCluster(opDescribe, kmsg.DescribeACLsRequest{
		ResourceType: clusterType, ResourcePatternType: literalPattern,
		Operation: anyACL.Operation, PermissionType: anyACL.PermissionType,
	}),

	kmsg.ListConfigResources:  onCluster(opDescribeConfigs, kmsg.ListConfigResourcesRequest{}),
	kmsg.DescribeClientQuotas: onCluster(opDescribeConfigs, kmsg.DescribeClientQuotasRequest{}),
	kmsg.AlterClientQuotas: onCluster(opAlterConfigs, kmsg.AlterClientQuotasRequest{
		Entries: []kmsg.AlterClientQuotasRequestEntry{{}},
	}),

	kmsg.UpdateFeatures:   onCluster(opAlter, kmsg.UpdateFeaturesRequest{TimeoutMillis: kafka.ProbeTimeout}),
	kmsg.UnregisterBroker: onCluster(opAlter, kmsg.UnregisterBrokerRequest{BrokerID: kafka.MissingID}),
	kmsg.AddRaftVoter:     onCluster(opAlter, kmsg.AddRaftVoterRequest{VoterID: kafka.MissingID}),
	kmsg.RemoveRaftVoter:  onCluster(opAlter, kmsg.RemoveRaftVoterRequest{VoterID: kafka.MissingID}),
	kmsg.CreateACLs: onCluster(opAlter, kmsg.CreateACLsRequest{Creations: []kmsg.CreateACLsRequestCreation{
		{ResourceType: topicType, ResourcePatternType: literalPattern, Operation: opAll, PermissionType: denyACL},
	}}),
	kmsg.DeleteACLs: onCluster(opAlter, kmsg.DeleteACLsRequest{Filters: []aclFilter{
		{ResourceType: txnType, ResourcePatternType: literalPattern, Operation: opAlter, PermissionType: denyACL},
	}}),
	kmsg.AlterReplicaLogDirs: onCluster(opAlter, kafka.LogDirsRequest("missing", 0, "/missing")),
	kmsg.AlterUserSCRAMCredentials: onCluster(opAlter, kmsg.AlterUserSCRAMCredentialsRequest{
		Deletions: []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: "missing", Mechanism: 1}},
	}),
	kmsg.ElectLeaders: onCluster(opAlter, kmsg.ElectLeadersRequest{
		TimeoutMillis: kafka.ProbeTimeout,
		Topics:        []kmsg.ElectLeadersRequestTopic{{Topic: "missing", Partitions: []int32{0}}},
	}),
	kmsg.AlterPartitionAssignments: onCluster(opAlter, kmsg.AlterPartitionAssignmentsRequest{}),
	kmsg.UnregisterController:      onCluster(opAlter, kmsg.UnregisterControllerRequest{ControllerID: kafka.MissingID}),

	kmsg.UpdateRaftVoter:      onCluster(opClusterAction, kmsg.UpdateRaftVoterRequest{VoterID: kafka.MissingID}),
	kmsg.AlterPartition:       onCluster(opClusterAction, kmsg.AlterPartitionRequest{BrokerID: kafka.MissingID}),
	kmsg.BrokerRegistration:   onCluster(opClusterAction, kmsg.BrokerRegistrationRequest{BrokerID: kafka.MissingID}),
	kmsg.BrokerHeartbeat:      onCluster(opClusterAction, kmsg.BrokerHeartbeatRequest{BrokerID: kafka.MissingID}),
	kmsg.AllocateProducerIDs:  onCluster(opClusterAction, kmsg.AllocateProducerIDsRequest{BrokerID: kafka.MissingID}),
	kmsg.AssignReplicasToDirs: onCluster(opClusterAction, kmsg.AssignReplicasToDirsRequest{BrokerID: kafka.MissingID}),
	wire.AlterRemoteLog:       onCluster(opClusterAction, wire.AlterRemoteLogRequest{BrokerID: kafka.MissingID}),
	wire.PrefixSizes:          onCluster(opClusterAction, wire.PrefixSizesRequest{BrokerID: kafka.MissingID}),
	wire.ReplicaLost:          onCluster(opClusterAction, wire.ReplicaLostRequest{BrokerID: kafka.MissingID}),
	wire.ConsumerLag:          onCluster(opClusterAction, wire.ConsumerLagRequest{}),
	wire.MetadataPull:         (*accessProbe).metadataPull,
}

// probedAPIs are those of each listener: all that it lists, and those of nodes that have a response.
var probedAPIs = map[string][]*wire.API{
	world.Plaintext: append(wire.ListedAPIs(wire.OnBroker), wire.APIForKey(wire.ConsumerLag)),
	world.Controller: append(wire.ListedAPIs(wire.OnController),
		wire.APIForKey(wire.ReplicaLost), wire.APIForKey(wire.AlterRemoteLog), wire.APIForKey(wire.MetadataPull),
		wire.APIForKey(wire.PrefixSizes)),
}

// accessProbe is one request, with the response that the model expects.
type accessProbe struct {
	*aclRound
	conn    *client.Conn
	client  aclClient
	req     kmsg.Request
	version int16

	refusal       int16                 // the denial of the whole request; 0: there is none
	denials       map[aclResource]int16 // of each resource that an item of the request names; 0: it is allowed
	required      []aclResource         // the response must have these
	isFiltered    bool                  // the response has only other resources that the client may describe
	mayHideGroups bool                  // a group is denied if the client may not describe one of its topics
	keyType       kmsg.ACLResourceType  // of FindCoordinator
	checkMore     func(kmsg.Response)   // may be nil
	isUncertain   bool                  // a decision depends on ACLs whose creation or deletion has no known outcome

	seen    []aclResource // in the response
	problem string
}

// newProbe returns a probe of a random API. Simple ones for the controller are drawn less often.
func (r *aclRound) newProbe(s *client.Session) *accessProbe {
	for {
		api := world.OneOf(r.World.Rand, probedAPIs[s.Conn.From.Listener]...)
		p := &accessProbe{aclRound: r, conn: s.Conn, denials: map[aclResource]int16{}}
		p.client = aclClient{s.Conn.From.Principal, s.Conn.From.Host}
		p.version = r.RandomVersion(wire.NewRequest(int16(api.Key)), 0)
		p.req = accessProbes[api.Key](p)
		isSimple := api.Destination == wire.Controller && len(p.denials) == 0
		if p.req != nil && !p.isUncertain && (!isSimple || r.World.Rand.IntN(2) == 0) {
			p.req.SetVersion(p.version)
			return p
		}
	}
}

// allows reports whether the client may do an operation. The ACLs of other rounds are about other clients, but keep
// allow.everyone.if.no.acl.found from applying.
func (p *accessProbe) allows(op kmsg.ACLOperation, r aclResource) bool {
	if p.client.principal == workload.SuperUser {
		return true
	}
	isAllowed, hasACLs := decide(p.acls, p.client, op, r)
	if hasACLs || !p.Params.ACLs.AllowIfNoACL {
		return isAllowed
	}
	mayHaveACLs := false
	for _, other := range p.rounds {
		if _, hasACLs := decide(other.acls, p.client, op, r); hasACLs && !other.isUncertain {
			return false
		} else if hasACLs {
			mayHaveACLs = true
		}
	}
	p.isUncertain = p.isUncertain || mayHaveACLs
	return true
}

// denial returns the error code for an operation that the client may not do, or 0.
func (p *accessProbe) denial(op kmsg.ACLOperation, r aclResource) int16 {
	if p.allows(op, r) {
		return 0
	}
	return denialCodes[r.kind]
}

// require expects the whole request to be refused without a permission. The first such refusal counts.
func (p *accessProbe) require(op kmsg.ACLOperation, r aclResource) {
	p.refusal = cmp.Or(p.refusal, p.denial(op, r))
}

// requireOne draws a name, and requires a permission on it.
func (p *accessProbe) requireOne(op kmsg.ACLOperation, kind kmsg.ACLResourceType) string {
	name := world.OneOf(p.World.Rand, probedNames...)
	p.require(op, aclResource{kind, name})
	return name
}

// requireEach draws up to three names from a list. It expects the response to have each, with a denial unless the
// client has a permission.
func (p *accessProbe) requireEach(op kmsg.ACLOperation, kind kmsg.ACLResourceType, from []string) (names []string) {
	for _, i := range p.World.Rand.Perm(len(from))[:min(1+p.World.Rand.IntN(3), len(from))] {
		r := aclResource{kind, from[i]}
		p.expect(r, p.denial(op, r))
		names = append(names, r.name)
	}
	return names
}

// expect expects the response to have a resource, with a denial or 0.
func (p *accessProbe) expect(r aclResource, denial int16) {
	p.denials[r], p.required = denial, append(p.required, r)
}

// unlessCluster expects no denials of items if the client has a permission on the cluster.
func (p *accessProbe) unlessCluster(op kmsg.ACLOperation) {
	if p.allows(op, clusterResource) {
		for _, r := range p.required {
			p.denials[r] = 0
		}
	}
}

// topicsByID returns the topics that a request can name if it has ids from a version on.
func (p *accessProbe) topicsByID(since int16) []string {
	if p.version >= since {
		return probedTopics
	}
	return probedNames
}

// readableNames returns the candidates for a request that changes nothing.
func (p *accessProbe) readableNames(kind kmsg.ACLResourceType) []string {
	return slices.Concat(p.usedNames(kind), probedNames[:3])
}

// requestOf is a pointer to the request Q.
type requestOf[Q any] interface {
	*Q
	kmsg.Request
}

// unrestricted returns the probe of an API that needs no permission.
func unrestricted[Q any, P requestOf[Q]](req Q) func(*accessProbe) kmsg.Request {
	return func(*accessProbe) kmsg.Request { return P(new(req)) }
}

// onCluster returns the probe of an API that needs a permission on the cluster.
func onCluster[Q any, P requestOf[Q]](op kmsg.ACLOperation, req Q) func(*accessProbe) kmsg.Request {
	return func(p *accessProbe) kmsg.Request {
		p.require(op, clusterResource)
		return P(new(req))
	}
}

// describeCluster also allows nodes to describe the controllers, unlike Kafka.
func (p *accessProbe) describeCluster() kmsg.Request {
	req := &kmsg.DescribeClusterRequest{EndpointType: wire.BrokerEndpoints, IncludeClusterAuthorizedOperations: true}
	if p.conn.From.Listener == world.Controller {
		req.EndpointType = wire.ControllerEndpoints
		if !p.allows(opClusterAction, clusterResource) {
			p.require(opAlter, clusterResource)
		}
	}
	return req
}

// describeLogDirs expects an empty response in the versions without an error code.
func (p *accessProbe) describeLogDirs() kmsg.Request {
	if p.version >= 3 {
		p.require(opDescribe, clusterResource)
		return &kmsg.DescribeLogDirsRequest{}
	}
	p.checkMore = func(resp kmsg.Response) {
		if dirs := resp.(*kmsg.DescribeLogDirsResponse).Dirs; (len(dirs) > 0) != p.allows(opDescribe, clusterResource) {
			p.fault("it has %d directories", len(dirs))
		}
	}
	return &kmsg.DescribeLogDirsRequest{}
}

// metadataPull is only sent if it is denied: the controller would take the client for a node.
func (p *accessProbe) metadataPull() kmsg.Request {
	p.require(opClusterAction, clusterResource)
	im := p.World.NewestImage()
	if p.refusal == 0 || im == nil {
		return nil
	}
	return &wire.MetadataPullRequest{ClusterID: im.ClusterID, NodeID: kafka.MissingID, MaxBytes: 1000}
}
