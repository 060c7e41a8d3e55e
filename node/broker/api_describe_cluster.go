package broker

// DescribeCluster, key 60, versions 0 to 2. A broker lists only brokers, not controllers (KIP-919).

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func init() { addHandler((*shard).describeCluster) }

// describeCluster handles a DescribeCluster request.
func (s *shard) describeCluster(k *call, req *kmsg.DescribeClusterRequest) {
	resp := &kmsg.DescribeClusterResponse{
		EndpointType:                wire.BrokerEndpoints,
		ControllerID:                -1,
		ClusterAuthorizedOperations: wire.OperationsNotRequested,
	}
	if req.Version >= 1 && req.EndpointType != wire.BrokerEndpoints {
		code, text := kerr.UnsupportedEndpointType, fmt.Sprintf("endpoint type %d is not supported", req.EndpointType)
		if req.EndpointType == 2 {
			code, text = kerr.MismatchedEndpointType, "the request was sent to a broker, and asks for controllers"
		}
		resp.ErrorCode, resp.ErrorMessage = code.Code, &text
		k.reply(resp)
		return
	}
	if req.IncludeClusterAuthorizedOperations {
		resp.ClusterAuthorizedOperations = wire.ClusterOperations
	}
	resp.ClusterID, resp.ControllerID = s.image.ClusterID, s.node.config.NodeID
	for b := range s.image.Brokers() {
		x := kmsg.DescribeClusterResponseBroker{NodeID: b.ID, Rack: b.Rack, IsFenced: b.Fenced}
		e, ok := b.EndPoint(k.conn.listener)
		if !ok || (b.Fenced && !req.IncludeFencedBrokers) {
			continue
		}
		x.Host, x.Port = e.Host, int32(e.Port)
		resp.Brokers = append(resp.Brokers, x)
	}
	k.reply(resp)
}
