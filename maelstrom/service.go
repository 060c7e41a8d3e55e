package maelstrom

import (
	"context"
	"encoding/json"
	"net"
	"strconv"
)

// Service answers the requests of Maelstrom's clients by acting as a Kafka client of the cluster.
type Service struct {
	*producerPool
	*offsetStore
	*linKVStore
	lists *listStore
}

// NewService returns the service of a node. port is the broker's port in the node's Network.
func NewService(n *Node, port int) *Service {
	call := &brokerClient{net: n.Network, idle: map[string][]net.Conn{}}
	t := &topicClient{
		brokerClient: call, leaders: map[string]string{},
		localBroker: net.JoinHostPort(n.ID, strconv.Itoa(port)),
		replicas:    int16(ReplicationFactor(len(n.Nodes))),
	}
	s := &producerPool{topicClient: t, free: map[string][]*producer{}}
	return &Service{
		producerPool: s, offsetStore: &offsetStore{t}, linKVStore: newLinKVStore(s, n.ID), lists: newListStore(t, n.ID),
	}
}

// ReplicationFactor returns the replication factor of topics in a cluster of this size.
func ReplicationFactor(nodes int) int { return min(nodes, 3) }

// Close closes idle connections.
func (s *Service) Close() {
	s.producerPool.closeIdle()
	s.lists.closeProducers()
}

// Handlers returns the handlers by request type, for the workloads echo, kafka, lin-kv and txn-list-append.
func (s *Service) Handlers() map[string]Handler {
	all := map[string]Handler{
		"echo": echo,
		"send": s.send, "poll": s.poll,
		"commit_offsets": s.commitOffsets, "list_committed_offsets": s.listCommittedOffsets,
		"read": s.linKVStore.read, "write": s.linKVStore.write, "cas": s.linKVStore.cas,
		"txn": s.lists.transact,
	}
	for name, h := range all {
		all[name] = func(ctx context.Context, body json.RawMessage) (any, error) {
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			return h(ctx, body)
		}
	}
	return all
}

// decodeBody decodes the workload's fields of a request.
func decodeBody(body json.RawMessage, into any) error {
	if err := json.Unmarshal(body, into); err != nil {
		return newError(MalformedRequest, "%v", err)
	}
	return nil
}

func echo(_ context.Context, body json.RawMessage) (any, error) {
	var b struct {
		Echo json.RawMessage `json:"echo"`
	}
	return &b, decodeBody(body, &b)
}
