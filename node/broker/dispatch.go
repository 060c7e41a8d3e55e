package broker

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// dispatch passes a request to the handler of its API. Requests without a handler here go to the
// coordinators of the groups that they name, or to the controller.
func (s *shard) dispatch(k *call) {
	if s.authorizer != nil && !s.authorize(k) {
		return
	}
	switch req := k.req.Body.(type) {
	case *kmsg.ProduceRequest:
		s.produce(k, req)
	case *kmsg.FetchRequest:
		s.handleFetch(k, req)
	case *kmsg.ListOffsetsRequest:
		s.listOffsets(k, req)
	case *kmsg.MetadataRequest:
		s.metadata(k, req)
	case *kmsg.FindCoordinatorRequest:
		s.findCoordinator(k, req)
	case *kmsg.ApiVersionsRequest:
		s.apiVersions(k, req)
	case *kmsg.SASLHandshakeRequest, *kmsg.SASLAuthenticateRequest:
		k.reply(wire.NoLoginResponse(req))
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		k.reply(s.image.DescribeCredentials(req))
	case *kmsg.DeleteRecordsRequest:
		s.deleteRecords(k, req)
	case *kmsg.InitProducerIDRequest:
		s.initProducerID(k, req)
	case *kmsg.OffsetForLeaderEpochRequest:
		s.offsetForLeaderEpoch(k, req)
	case *kmsg.DescribeConfigsRequest:
		s.describeConfigs(k, req)
	case *kmsg.ListConfigResourcesRequest:
		s.listConfigResources(k, req)
	case *kmsg.DescribeACLsRequest, *kmsg.CreateACLsRequest, *kmsg.DeleteACLsRequest:
		s.acls(k, req)
	case *kmsg.DescribeLogDirsRequest:
		s.describeLogDirs(k, req)
	case *kmsg.DescribeClientQuotasRequest:
		k.reply(s.image.Quotas().Describe(req))
	case *kmsg.DescribeClusterRequest:
		s.describeCluster(k, req)
	case *kmsg.DescribeTopicPartitionsRequest:
		s.describeTopicPartitions(k, req)
	case *kmsg.WriteTxnMarkersRequest:
		s.writeTxnMarkers(req, func(resp kmsg.Response) { k.reply(resp) })
	case *kmsg.DescribeProducersRequest:
		s.describeProducers(k, req)
	case *kmsg.ListTransactionsRequest:
		s.listTransactions(k)
	case *kmsg.ListGroupsRequest:
		s.listGroups(k)
	case *wire.ConsumerLagRequest:
		s.consumerLag(k, req)
	default:
		if !s.forwardToCoordinator(k) {
			s.forward(k)
		}
	}
}
