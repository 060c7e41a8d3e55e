package admin

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// Node is a broker or a controller.
type Node = kmsg.DescribeClusterResponseBroker

// EndpointType selects the nodes that DescribeCluster returns (KIP-919).
type EndpointType int8

// The types of endpoints. A request for controllers has to be sent to one.
const (
	BrokerEndpoints     EndpointType = 1
	ControllerEndpoints EndpointType = 2
)

// DescribeCluster returns the id of the cluster and its brokers or controllers, sorted by id.
func DescribeCluster(
	ctx context.Context, to kmsg.Requestor, endpoints EndpointType, includeFenced bool,
) (*kmsg.DescribeClusterResponse, error) {
	req := kmsg.NewPtrDescribeClusterRequest()
	req.EndpointType, req.IncludeFencedBrokers = int8(endpoints), includeFenced
	resp, err := send[*kmsg.DescribeClusterResponse](ctx, to, req)
	if err == nil {
		slices.SortFunc(resp.Brokers, func(x, y Node) int { return cmp.Compare(x.NodeID, y.NodeID) })
	}
	return resp, err
}

// NodeIDs returns the ids of nodes.
func NodeIDs(nodes []Node) (ids []int32) {
	for _, n := range nodes {
		ids = append(ids, n.NodeID)
	}
	return ids
}

// DescribeQuorum returns the state of the metadata quorum. If err is nil, the response has
// exactly one partition.
func DescribeQuorum(ctx context.Context, cl kmsg.Requestor) (*kmsg.DescribeQuorumResponse, error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	req.UnknownTags.Set(wire.NodeVersionsTag, nil)
	resp, err := req.RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err == nil && (len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1) {
		err = kerr.UnknownServerError
	}
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	}
	return resp, err
}
