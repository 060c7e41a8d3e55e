package meta

import (
	"bytes"
	"cmp"

	"odradek/node/env"
)

// PartitionKey identifies a partition. A topic that is deleted and created again has
// another id.
type PartitionKey struct {
	Topic env.UUID
	Index int32
}

// Hash returns a hash that distributes partitions over shards. Consecutive partitions of a
// topic have consecutive hashes.
func (k PartitionKey) Hash() uint64 {
	h := uint64(14695981039346656037)
	for _, b := range k.Topic {
		h = (h ^ uint64(b)) * 1099511628211
	}
	return h + uint64(uint32(k.Index))
}

// Shard returns the machine that owns the partition on a node with this number of shards.
// Machine 0 is the controller.
func (k PartitionKey) Shard(shards int) int { return 1 + int(k.Hash()%uint64(shards)) }

// Compare orders keys by topic id and index.
func (k PartitionKey) Compare(o PartitionKey) int {
	return cmp.Or(bytes.Compare(k.Topic[:], o.Topic[:]), cmp.Compare(k.Index, o.Index))
}
