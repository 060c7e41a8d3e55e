package broker

// ConsumerLag, key 20004, version 0: a request of other brokers for their metrics. See metrics_lag.go.

import (
	"odradek/node/replicas"
	"odradek/node/wire"
)

func init() { addHandler((*shard).consumerLag) }

// consumerLag handles a ConsumerLag request.
func (s *shard) consumerLag(k *call, req *wire.ConsumerLagRequest) {
	scatterInSlices(s.router, k, req.Positions, replicas.LagKey, newLagRequest, func(results []wire.LagResult) {
		k.reply(&wire.ConsumerLagResponse{Results: results})
	})
}

func newLagRequest(some []wire.LagPosition) replicas.LagRequest {
	return replicas.LagRequest{Positions: some}
}
