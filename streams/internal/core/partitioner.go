package core

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"hash/fnv"
)

// Partitioner maps encoded keys to partitions. Partitioners with the same name are equal.
type Partitioner struct {
	Name      string
	Partition func(key []byte, partitions int32) int32
}

// The default partitioners of common clients.
var (
	Murmur2 = Partitioner{"Murmur2", func(key []byte, n int32) int32 { return int32(murmur2(key)&0x7fffffff) % n }}
	CRC32   = Partitioner{"CRC32", func(key []byte, n int32) int32 {
		return int32(crc32.ChecksumIEEE(key) % uint32(n))
	}}
	FNV1a = Partitioner{"FNV1a", func(key []byte, n int32) int32 {
		h := fnv.New32a()
		h.Write(key)
		rest := int32(h.Sum32()) % n
		return max(rest, -rest)
	}}
)

// murmur2 is Austin Appleby's MurmurHash2 with Kafka's seed.
func murmur2(data []byte) uint32 {
	const seed, m = 0x9747b28c, 0x5bd1e995
	h := seed ^ uint32(len(data))
	for ; len(data) >= 4; data = data[4:] {
		k := binary.LittleEndian.Uint32(data) * m
		h = h*m ^ (k^k>>24)*m
	}
	if len(data) > 0 {
		var tail [4]byte
		copy(tail[:], data)
		h = (h ^ binary.LittleEndian.Uint32(tail[:])) * m
	}
	h = (h ^ h>>13) * m
	return h ^ h>>15
}

// misplaced returns the first record of a batch that belongs in another partition, or nil. Empty
// keys are ignored, because librdkafka spreads them.
func (p Partitioner) misplaced(b Batch, partitions int32) *Record {
	for i := range b.Records {
		if r := &b.Records[i]; len(r.Key) > 0 && p.Partition(r.Key, partitions) != b.From.Index {
			return r
		}
	}
	return nil
}

// checkPartitioner returns an error if a key is not in the partition that has its state.
func (s *Source) checkPartitioner(b Batch, partitions int32) error {
	if s.KeyedBy == nil || s.IsInternal() {
		return nil
	}
	r := s.Partitioner.misplaced(b, partitions)
	if r == nil {
		return nil
	}
	return fmt.Errorf("%v would miss records: key %q at offset %d of %v belongs in partition %d by %s. %s",
		s.KeyedBy, r.Key, r.Offset, b.From, s.Partitioner.Partition(r.Key, partitions), s.Partitioner.Name,
		partitionerAdvice(b, partitions))
}

func partitionerAdvice(b Batch, partitions int32) string {
	const repartition = "Call Repartition on the stream"
	clients := []string{"Java and franz-go", "librdkafka", "sarama"}
	for i, p := range []Partitioner{Murmur2, CRC32, FNV1a} {
		if p.misplaced(b, partitions) == nil {
			return fmt.Sprintf(
				"The keys fit the default of %s. %s, or declare the topic with PartitionedBy(streams.%s)",
				clients[i], repartition, p.Name)
		}
	}
	return "Its producers use different or custom partitioners, or partitions were added. " + repartition
}
