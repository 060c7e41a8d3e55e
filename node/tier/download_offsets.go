package tier

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/record"
)

// OffsetLimits lowers the offsets in a partition of __consumer_offsets that lie beyond the restored end of their
// partitions. New records get these offsets, and the groups would skip them.
type OffsetLimits struct {
	image   *meta.Image
	lowered map[string][]byte // the new values, by key
}

// NewOffsetLimits returns the limits that the last recovery has left in an image.
func NewOffsetLimits(image *meta.Image) *OffsetLimits {
	return &OffsetLimits{image, map[string][]byte{}}
}

// observe notes the commits and tombstones of a batch.
func (o *OffsetLimits) observe(b record.Batch) error {
	const lastOffsetKeyVersion = 1 // higher ones are other types of records
	for r, err := range record.Records(b, nil, 0) {
		if err != nil {
			return err
		}
		delete(o.lowered, string(r.Key))
		var key kmsg.OffsetCommitKey
		var value kmsg.OffsetCommitValue
		if key.ReadFrom(r.Key) != nil || key.Version > lastOffsetKeyVersion || value.ReadFrom(r.Value) != nil {
			continue
		}
		topic := o.image.Topic(key.Topic)
		if topic == nil {
			continue
		}
		if l := topic.RemoteLog(key.Partition); l.IsRestored && value.Offset > l.RestoredEnd {
			value.Offset, value.LeaderEpoch = l.RestoredEnd, -1
			o.lowered[string(r.Key)] = value.AppendTo(nil)
		}
	}
	return nil
}

// lower passes a batch for each lowered offset to add. now is in ms.
func (o *OffsetLimits) lower(now int64, add func(record.Batch)) error {
	for _, key := range slices.Sorted(maps.Keys(o.lowered)) {
		builder := record.NewBuilder(nil)
		builder.Append(record.Record{Timestamp: now, Key: []byte(key), Value: o.lowered[key]})
		b, err := builder.Build()
		if err != nil {
			return err
		}
		add(b)
	}
	return nil
}
