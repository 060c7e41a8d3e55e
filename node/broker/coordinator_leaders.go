package broker

// The methods of this file are coordinator.Cluster: how the messages of coordinators reach the leaders of partitions.

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/meta"
)

// Leader returns the leader of a partition, and whether that is this node.
func (cs *coordinators) Leader(p coordinator.Partition) (node int32, local bool) {
	if x := cs.image.Partition(meta.PartitionKey(p)); x != nil {
		return x.Leader, x.Leader == cs.links.self
	}
	return -1, false
}

// Serve passes a request to the coordinator of a partition on this node. Markers go to any partition.
func (cs *coordinators) Serve(p coordinator.Partition, req kmsg.Request, done func(kmsg.Response, error)) {
	if markers, ok := req.(*kmsg.WriteTxnMarkersRequest); ok {
		cs.writeTxnMarkers(markers, true, func(resp kmsg.Response) { done(resp, nil) })
		return
	}
	cs.sendOwn(meta.PartitionKey(p), req, func(resp kmsg.Response) {
		if resp == nil {
			done(nil, kerr.UnsupportedVersion)
			return
		}
		done(resp, nil)
	})
}

// Link returns the connection to a node for an API.
func (cs *coordinators) Link(node int32, api int16) coordinator.Link { return cs.links.to(node, api) }
