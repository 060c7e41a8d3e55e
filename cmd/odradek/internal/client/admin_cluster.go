package client

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Node is a broker or a controller.
type Node = kmsg.DescribeClusterResponseBroker

// DescribeCluster returns the brokers or, with bootstrap.controllers, the controllers, sorted by id.
func (a *Admin) DescribeCluster(includeFenced bool) (*kmsg.DescribeClusterResponse, error) {
	const controllerEndpoints = 2 // KIP-919
	req := kmsg.NewPtrDescribeClusterRequest()
	req.IncludeFencedBrokers = includeFenced
	if a.controller != nil {
		req.EndpointType = controllerEndpoints
	}
	resp, err := req.RequestWith(a.Context(), a)
	if err == nil {
		slices.SortFunc(resp.Brokers, func(x, y Node) int { return cmp.Compare(x.NodeID, y.NodeID) })
	}
	return resp, err
}

// Nodes returns the nodes of DescribeCluster that are not fenced.
func (a *Admin) Nodes() ([]Node, error) {
	resp, err := a.DescribeCluster(false)
	if err != nil {
		return nil, err
	}
	return resp.Brokers, nil
}

// NodeIDs returns the ids of Nodes.
func (a *Admin) NodeIDs() (ids []int32, _ error) {
	nodes, err := a.Nodes()
	for _, n := range nodes {
		ids = append(ids, n.NodeID)
	}
	return ids, err
}
