package client

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strings"

	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// vary changes a new record, whose value begins with its number.
func (v *Values) vary(rng *rand.Rand, r *record.Record) {
	k := v.format
	if k.AppendTime {
		r.Timestamp = record.NoTimestamp // which the history takes for unknown
	}
	if !k.Varied {
		return
	}
	r.Headers = RandomHeaders(rng)
	switch content := r.Value; rng.IntN(6) {
	case 0:
		r.Key, r.Value = content, nullOrEmpty(rng)
	case 1:
		r.Key, r.Value = nullOrEmpty(rng), nullOrEmpty(rng)
		r.Headers = slices.Insert(r.Headers, 0, record.Header{Key: "number", Value: content})
	case 2:
		r.Key = []byte{}
	case 3:
		r.Value = binary.BigEndian.AppendUint64(content, rng.Uint64())
	}
}

// VaryTimestamps gives unusual timestamps to some records of a batch, or to all.
func (v *Values) VaryTimestamps(rng *rand.Rand, records []record.Record) {
	const minute = 60_000
	if !v.format.Timestamps || v.format.AppendTime || rng.IntN(4) > 0 {
		return
	}
	now := records[0].Timestamp
	const none = record.NoTimestamp
	unusual := world.OneOf(rng, none, none, now-workload.Day.Milliseconds(), now, now+minute/10, now+30*minute)
	for i := rng.IntN(len(records)); i < len(records); i++ {
		records[i].Timestamp = unusual
	}
}

func nullOrEmpty(rng *rand.Rand) []byte { return world.OneOf(rng, nil, []byte{}) }

// RandomHeaders returns up to three headers, and in half of the cases none. Keys may be repeated.
func RandomHeaders(rng *rand.Rand) (all []record.Header) {
	for range max(rng.IntN(6)-2, 0) {
		value := world.OneOf(rng, nil, []byte{}, []byte{byte(rng.Uint32()), 0, 0xff})
		all = append(all, record.Header{Key: world.OneOf(rng, "", "h", "größe"), Value: value})
	}
	return all
}

// CheckRecord compares a record that a consumer has read with the one that was sent. The history shows those that
// were never sent.
func (e *Env) CheckRecord(at kafka.Partition, b record.Batch, r record.Record) {
	n, k := uint64(NumberOf(r)), e.Params.Formats
	hasFormat := strings.HasPrefix(at.Topic, workload.TopicPrefix) || workload.IsTxnTopic(at.Topic)
	if n == 0 || n > uint64(len(e.Values.sent)) || !hasFormat {
		return
	}
	sent := e.Values.sent[n-1]
	want := *sent.Record
	if k.AppendTime {
		want.Timestamp = r.Timestamp
	}
	switch {
	case !kafka.IsSameRecord(r, want):
		e.ReportError("%v has the record %+v, but %+v was sent", at.ForChecker(), r, want)
	case k.AppendTime != (b.TimestampType() == record.LogAppendTime):
		e.ReportError("offset %d of %v has the timestamp type %v", r.Offset, at.ForChecker(), b.TimestampType())
	case k.AppendTime && !e.IsStoredTime(r.Timestamp, sent.createdAt, e.WallClock()):
		e.ReportError("offset %d of %v has the append time %d, but was sent at %d and read at %d",
			r.Offset, at.ForChecker(), r.Timestamp, sent.createdAt, e.WallClock())
	case k.Codec != "" && k.Codec != workload.CompressionTypes[b.Codec()]:
		e.ReportError("offset %d of %v has the codec %v instead of %s", r.Offset, at.ForChecker(), b.Codec(), k.Codec)
	}
}
