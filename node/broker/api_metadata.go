package broker

// Metadata, key 3, versions 0 to 13. An empty list means all topics in version 0, null in later ones.
// Topics can be requested by id from version 12 on.
//
// A topic that does not exist is created if the broker (auto.create.topics.enable) and, from version 4
// on, the request allow it. As in Kafka, the response to this request is UNKNOWN_TOPIC_OR_PARTITION.

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
)

func init() { addHandler((*shard).metadata) }

// metadata handles a Metadata request. It may wait until the leaders in the response are known to
// be alive (see metadata_wait.go).
func (s *shard) metadata(k *call, req *kmsg.MetadataRequest) {
	if s.isStale {
		k.closeConnection("") // the response has no error after which a client asks another node
		return
	}
	if !s.metadataWaits.awaitLeaders(k, req, func() { s.replyMetadata(k, req) }) {
		s.replyMetadata(k, req)
	}
}

// replyMetadata responds with the metadata that this shard has replayed.
func (s *shard) replyMetadata(k *call, req *kmsg.MetadataRequest) {
	if s.metadataCache.reply(k, req) {
		return
	}
	resp := kmsg.NewPtrMetadataResponse()
	resp.AuthorizedOperations = wire.OperationsNotRequested
	if code := checkMetadata(req); code != 0 {
		setMetadataErrors(req, resp, code)
		k.reply(resp)
		return
	}
	k.cluster().listBrokers(resp)
	resp.ClusterID, resp.ControllerID = &s.image.ClusterID, s.node.config.NodeID
	if req.IncludeClusterAuthorizedOperations {
		resp.AuthorizedOperations = wire.ClusterOperations
	}
	resp.Topics = []kmsg.MetadataResponseTopic{}
	if req.Topics == nil || (req.Version == 0 && len(req.Topics) == 0) {
		for t := range k.visibleTopics("") {
			resp.Topics = append(resp.Topics, k.cluster().describeTopic(req, t))
		}
	} else {
		s.listTopics(k, req, resp)
	}
	k.reply(resp)
	s.metadataCache.store(k, req)
}

// checkMetadata returns the error code for an invalid request, or 0. In versions 10 and 11 there is
// a field for topic ids, but they cannot be used yet.
func checkMetadata(req *kmsg.MetadataRequest) int16 {
	for i := range req.Topics {
		t := &req.Topics[i]
		named := t.TopicID != [16]byte{}
		switch {
		case req.Version >= 10 && req.Version < 12 && (named || t.Topic == nil):
			return kerr.InvalidRequest.Code
		case t.Topic == nil && !named:
			return kerr.UnknownServerError.Code
		}
	}
	return 0
}

// setMetadataErrors sets an error for each topic of the request.
func setMetadataErrors(req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse, code int16) {
	resp.ControllerID, resp.ErrorCode = -1, 0
	for _, t := range req.Topics {
		resp.Topics = append(resp.Topics, topicError(cmp.Or(t.Topic, new("")), t.TopicID, code))
	}
}

// listBrokers adds the brokers that are not fenced. If all are fenced it adds all: with an empty
// list, some clients drop all connections.
func (v clusterView) listBrokers(resp *kmsg.MetadataResponse) {
	var fenced []kmsg.MetadataResponseBroker
	for b := range v.image.Brokers() {
		e, ok := b.EndPoint(v.listener)
		if !ok {
			continue
		}
		x := kmsg.MetadataResponseBroker{NodeID: b.ID, Host: e.Host, Port: int32(e.Port), Rack: b.Rack}
		if b.Fenced {
			fenced = append(fenced, x)
		} else {
			resp.Brokers = append(resp.Brokers, x)
		}
	}
	if len(resp.Brokers) == 0 {
		resp.Brokers = fenced
	}
}

// listTopics adds the requested topics, without duplicates.
func (s *shard) listTopics(k *call, req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse) {
	seen, sees := map[string]bool{}, k.topicFilter()
	var missing []string
	for i := range req.Topics {
		t := &req.Topics[i]
		if t.TopicID != [16]byte{} && s.image.TopicByID(t.TopicID) == nil {
			resp.Topics = append(resp.Topics, topicError(nil, t.TopicID, kerr.UnknownTopicID.Code))
			continue
		}
		name := s.topicName(t)
		if seen[name] {
			continue
		}
		seen[name] = true
		found := s.image.Topic(name)
		// its partitions must cost nothing; the access rule hides the rest
		if found != nil && sees != nil && !sees(name) {
			resp.Topics = append(resp.Topics, topicError(&name, found.ID, kerr.TopicAuthorizationFailed.Code))
			continue
		}
		if found != nil {
			resp.Topics = append(resp.Topics, k.cluster().describeTopic(req, found))
			continue
		}
		code := kerr.UnknownTopicOrPartition.Code
		if s.canAutoCreate(req) && !k.mayAutoCreate(name) {
			code = kerr.TopicAuthorizationFailed.Code
		} else if meta.CheckTopicName(name) != nil {
			code = kerr.InvalidTopicException.Code
		} else if s.canAutoCreate(req) {
			missing = append(missing, name)
		}
		resp.Topics = append(resp.Topics, topicError(&name, [16]byte{}, code))
	}
	if len(missing) > 0 {
		k.sendToController(s.coordinators.topics.newRequest(missing...), func(kmsg.Response) {})
	}
}

// topicName returns the name of a requested topic. An id must be known.
func (s *shard) topicName(t *kmsg.MetadataRequestTopic) string {
	if t.TopicID != [16]byte{} {
		return s.image.TopicByID(t.TopicID).Name
	}
	return *t.Topic
}

// topicError returns the entry for a topic that does not exist.
func topicError(name *string, id [16]byte, code int16) kmsg.MetadataResponseTopic {
	return kmsg.MetadataResponseTopic{
		Topic:                name,
		TopicID:              id,
		ErrorCode:            code,
		AuthorizedOperations: wire.OperationsNotRequested,
	}
}

// canAutoCreate reports whether the broker and the request allow to create missing topics.
func (s *shard) canAutoCreate(req *kmsg.MetadataRequest) bool {
	return s.node.config.AutoCreateTopics && (req.Version < 4 || req.AllowAutoTopicCreation)
}

// describeTopic returns a topic and its partitions.
func (v clusterView) describeTopic(req *kmsg.MetadataRequest, t *meta.Topic) kmsg.MetadataResponseTopic {
	x := kmsg.MetadataResponseTopic{
		Topic:                new(t.Name),
		TopicID:              t.ID,
		IsInternal:           meta.IsInternal(t.Name),
		AuthorizedOperations: wire.OperationsNotRequested,
	}
	if req.IncludeTopicAuthorizedOperations {
		x.AuthorizedOperations = wire.TopicOperations
	}
	x.Partitions = make([]kmsg.MetadataResponseTopicPartition, len(t.Partitions))
	for i := range t.Partitions {
		v.describePartition(req, &t.Partitions[i], &x.Partitions[i])
	}
	return x
}

// describePartition sets x to a partition as the client sees it.
func (v clusterView) describePartition(
	req *kmsg.MetadataRequest, p *meta.Partition, x *kmsg.MetadataResponseTopicPartition,
) {
	x.Default()
	x.Partition, x.Leader, x.LeaderEpoch = p.Index, p.Leader, p.LeaderEpoch
	x.Replicas, x.ISR = p.Replicas, p.ISR
	x.OfflineReplicas = v.offlineReplicas(p)
	x.ErrorCode = v.leaderError(req.Version, p)
	if x.ErrorCode != 0 {
		x.Leader = meta.NoLeader
	}
	if req.Version == 0 {
		v.removeOffline(x)
	}
}

// removeOffline removes replicas that the client cannot reach. Clients of version 0 take them for
// errors.
func (v clusterView) removeOffline(x *kmsg.MetadataResponseTopicPartition) {
	replicas := slices.DeleteFunc(slices.Clone(x.Replicas), v.isUnreachable)
	isr := slices.DeleteFunc(slices.Clone(x.ISR), v.isUnreachable)
	if x.ErrorCode == 0 && len(replicas)+len(isr) < len(x.Replicas)+len(x.ISR) {
		x.ErrorCode = kerr.ReplicaNotAvailable.Code
	}
	x.Replicas, x.ISR = replicas, isr
}
