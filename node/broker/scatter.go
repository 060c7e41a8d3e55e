package broker

import (
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
)

// router sends requests to the shards that have their partitions.
type router struct {
	shards   int
	image    *meta.Image   // a request waits until its receiver has replayed the same version
	replicas *replicas.Set // of this shard
}

// shardOf returns the index of the machine that a partition belongs to.
func (r *router) shardOf(k meta.PartitionKey) int { return k.Shard(r.shards) }

// sendToReplicas sends a request to the replicas of a shard. If it is this shard, done may be
// called before sendToReplicas returns.
func sendToReplicas[A any](r *router, to int, q machine.Request[*replicas.Set, A], done func(A)) {
	machine.SendPeerRequest(r.replicas, to, r.image.Version(), q, done)
}

// scatter sends the parts of a request to the shards of their partitions. done gets one result for
// each part, in order. newRequest makes the request for the parts of one shard.
func scatter[P, R any, Q machine.Request[*replicas.Set, []R]](
	r *router, parts []P, key func(*P) meta.PartitionKey, newRequest func([]P) Q, done func([]R),
) {
	if to := singleShardOf(r, parts, key); to != 0 {
		sendToReplicas[[]R](r, to, newRequest(parts), done)
		return
	}
	byShard := make([][]int, r.shards+1)
	left := 0
	for i := range parts {
		to := r.shardOf(key(&parts[i]))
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
		sendToReplicas[[]R](r, to, newRequest(selectParts(parts, indexes)), func(selected []R) {
			for j, result := range selected {
				results[indexes[j]] = result
			}
			left--
			if left == 0 {
				done(results)
			}
		})
	}
}

// scatterInSlices is scatter for requests whose parts are independent of one another. It carries out
// many parts in several turns.
func scatterInSlices[P, R any, Q machine.Request[*replicas.Set, []R]](
	r *router, k *call, parts []P, key func(*P) meta.PartitionKey, newRequest func([]P) Q, done func([]R),
) {
	results := make([]R, 0, len(parts))
	inSlices(k.conns.quotas, k.req.Key, parts, slicePartsOf(k.conns.machine), func(slice []P, next func()) {
		scatter(r, slice, key, newRequest, func(some []R) {
			results = append(results, some...)
			next()
		})
	}, func() { done(results) })
}

// singleShardOf returns the shard that all parts belong to, or 0 if there are several or no parts.
func singleShardOf[P any](r *router, parts []P, key func(*P) meta.PartitionKey) (to int) {
	for i := range parts {
		of := r.shardOf(key(&parts[i]))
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
