package client

import (
	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

// Hash returns the hash code of Java's TopicPartition.
func Hash(p admin.Partition) int32 { return 31*(31+p.Index) + java.Hash(p.Topic) }

// HashOrder returns the keys of a map in the order of Java's HashMap.
func HashOrder[V any](m map[admin.Partition]V) []admin.Partition {
	return java.HashOrder(admin.Sorted(m), Hash)
}
