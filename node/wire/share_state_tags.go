package wire

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// deletionEpochTag is a tagged field of Odradek in the partitions of DeleteShareGroupState. Kafka's request has no
// epoch, so a late duplicate would delete state that was initialized since.
const deletionEpochTag = 20000

// SetDeletionEpoch limits a deletion to state whose epoch is at most this one.
func SetDeletionEpoch(p *kmsg.DeleteShareGroupStateRequestTopicPartition, epoch int32) {
	p.UnknownTags.Set(deletionEpochTag, kbin.AppendInt32(nil, epoch))
}

// DeletionEpoch returns the epoch of SetDeletionEpoch, and whether there is one.
func DeletionEpoch(p *kmsg.DeleteShareGroupStateRequestTopicPartition) (epoch int32, ok bool) {
	field, _ := TaggedField(&p.UnknownTags, deletionEpochTag)
	if len(field) != 4 {
		return 0, false
	}
	return int32(binary.BigEndian.Uint32(field)), true
}
