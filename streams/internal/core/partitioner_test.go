package core_test

import (
	"hash/crc32"
	"hash/fnv"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

func TestPartitionersEqualThoseOfFranzGo(t *testing.T) {
	fnv1a := func(key []byte) uint32 {
		h := fnv.New32a()
		h.Write(key)
		return h.Sum32()
	}
	for p, hasher := range map[*core.Partitioner]kgo.PartitionerHasher{
		&core.Murmur2: nil,
		&core.CRC32:   kgo.SaramaHasher(crc32.ChecksumIEEE),
		&core.FNV1a:   kgo.SaramaCompatHasher(fnv1a),
	} {
		for key := []byte{}; len(key) < 100; key = append(key, byte(37*len(key))) {
			got := p.Partition(key, 97)
			want := kgo.StickyKeyPartitioner(hasher).ForTopic("").Partition(&kgo.Record{Key: key}, 97)
			if int(got) != want {
				t.Fatalf("%s of %x is %d, want %d", p.Name, key, got, want)
			}
		}
	}
}
