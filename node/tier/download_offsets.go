package tier

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/share/state"
)

// Limits lowers the offsets of groups that lie beyond the restored end of their partitions. New records get these
// offsets, and the groups would skip them.
type Limits interface {
	// observe is called for each committed batch of the coordinator's log.
	observe(record.Batch) error
	// corrections returns the records to append to that log.
	corrections() []record.Record
}

// NewLimits returns the limits that the last recovery has left in an image, or nil if a topic has no offsets of groups.
func NewLimits(image *meta.Image, topic string) Limits {
	switch topic {
	case meta.OffsetsTopic:
		return &offsetLimits{image, map[string][]byte{}}
	case meta.ShareStateTopic:
		return shareLimits{image, state.New(nil, nil)}
	}
	return nil
}

// offsetLimits are the Limits for a partition of __consumer_offsets.
type offsetLimits struct {
	image   *meta.Image
	lowered map[string][]byte // the new values, by key
}

// observe notes the commits and tombstones of a batch.
func (o *offsetLimits) observe(b record.Batch) error {
	const lastOffsetKeyVersion = 1 // higher ones are other types of records
	for r, err := range record.ReadOwn(b, nil) {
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

func (o *offsetLimits) corrections() (all []record.Record) {
	for _, key := range slices.Sorted(maps.Keys(o.lowered)) {
		all = append(all, record.Record{Key: []byte(key), Value: o.lowered[key]})
	}
	return all
}
