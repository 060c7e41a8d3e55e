package broker

import (
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
)

// scatter sends the parts of a request to the shards of their partitions. done gets one result for
// each part, in order. newRequest makes the request for the parts of one shard.
func scatter[P, R any, Q machine.Request[*replicas.Set, []R]](s *shard, parts []P, key func(*P) meta.PartitionKey, newRequest func([]P) Q, done func([]R)) {
	if to := singleShardOf(s.node, parts, key); to != 0 {
		sendToReplicas[[]R](s, to, newRequest(parts), done)
		return
	}
	byShard := make([][]int, s.node.shards+1)
	left := 0
	for i := range parts {
		to := s.node.shardOf(key(&parts[i]))
		if byShard[to] == nil {
			left++
		}
		byShard[to] = append(byShard[to], i)
	}
	results := make([]R, len(parts))
	if left == 0 {
		done(results)
		return
	}
	for to, indexes := range byShard {
		if len(indexes) == 0 {
			continue
		}
		sendToReplicas[[]R](s, to, newRequest(selectParts(parts, indexes)), func(selected []R) {
			for j, r := range selected {
				results[indexes[j]] = r
			}
			if left--; left == 0 {
				done(results)
			}
		})
	}
}

// scatterInSlices is scatter for requests whose parts are independent of one another. It carries out
// many parts in several turns.
func scatterInSlices[P, R any, Q machine.Request[*replicas.Set, []R]](k *call, parts []P, key func(*P) meta.PartitionKey, newRequest func([]P) Q, done func([]R)) {
	results := make([]R, 0, len(parts))
	inSlices(k.shard, k.req.Key, parts, k.shard.sliceParts(), func(slice []P, next func()) {
		scatter(k.shard, slice, key, newRequest, func(some []R) {
			results = append(results, some...)
			next()
		})
	}, func() { done(results) })
}

// singleShardOf returns the shard that all parts belong to, or 0 if there are several or no parts.
func singleShardOf[P any](n *node, parts []P, key func(*P) meta.PartitionKey) (to int) {
	for i := range parts {
		of := n.shardOf(key(&parts[i]))
		if i > 0 && of != to {
			return 0
		}
		to = of
	}
	return to
}

// selectParts returns the parts with the given indexes.
func selectParts[P any](parts []P, indexes []int) []P {
	selected := make([]P, len(indexes))
	for j, i := range indexes {
		selected[j] = parts[i]
	}
	return selected
}
