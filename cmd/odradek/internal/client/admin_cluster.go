package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

// DescribeCluster returns the brokers or, with bootstrap.controllers, the controllers, sorted by id.
func (a *Admin) DescribeCluster(includeFenced bool) (*kmsg.DescribeClusterResponse, error) {
	endpoints := admin.BrokerEndpoints
	if a.controller != nil {
		endpoints = admin.ControllerEndpoints
	}
	return admin.DescribeCluster(a.Context(), a, endpoints, includeFenced)
}

// Nodes returns the nodes of DescribeCluster that are not fenced.
func (a *Admin) Nodes() ([]admin.Node, error) {
	resp, err := a.DescribeCluster(false)
	if err != nil {
		return nil, err
	}
	return resp.Brokers, nil
}

// NodeIDs returns the ids of Nodes.
func (a *Admin) NodeIDs() ([]int32, error) {
	nodes, err := a.Nodes()
	return admin.NodeIDs(nodes), err
}

// Topics is admin.Topics with the timeout of one operation.
func (a *Admin) Topics(names ...string) ([]kmsg.MetadataResponseTopic, error) {
	return admin.Topics(a.Context(), a, names...)
}

// Partitions is admin.Partitions with the timeout of one operation, and with an exception as its error.
func (a *Admin) Partitions(topics ...string) (map[admin.Partition]kmsg.MetadataResponseTopicPartition, error) {
	all, err := admin.Partitions(a.Context(), a, topics...)
	return all, java.Convert(err)
}

// LogDirs is admin.LogDirs with the timeout of one operation.
func (a *Admin) LogDirs(broker int32, only ...admin.Partition) ([]admin.LogDir, error) {
	return admin.LogDirs(a.Context(), a.At(broker), only...)
}
