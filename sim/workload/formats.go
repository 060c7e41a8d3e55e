package workload

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/world"
)

// formatParams vary the records of all producers, and how the topics store them. The workload has no clients of its
// own: every consumer compares each record with the one that was sent.
type formatParams struct {
	Varied        bool   // records have headers, and null or empty keys and values
	Timestamps    bool   // some timestamps are missing, a day old, or in the future
	AppendTime    bool   // message.timestamp.type=LogAppendTime
	Codec         string `json:",omitzero"` // compression.type; "": that of the producer
	FlushMessages int    `json:",omitzero"` // flush.messages, if no node crashes; 0: the default
}

func (formatParams) define() definition {
	return definition{
		help:   "records with headers, null keys and values, other timestamps, or recompression",
		draw:   drawFormats,
		phases: func(*environment) phases { return phases{} },
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Formats.Timestamps = false },
				func(k *Params) { k.Formats.AppendTime = false },
				func(k *Params) { k.Formats.Codec = "" },
				func(k *Params) { k.Formats.FlushMessages = 0 },
			}
		},
	}
}

// drawFormats varies the records in half of the runs. The check of retention.bytes needs the sizes of the batches
// as they were sent, and an expiringProducer its own timestamps.
func drawFormats(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "formats")
	if rng.IntN(2) > 0 && !always {
		return
	}
	k.Formats = formatParams{Varied: true, Timestamps: rng.IntN(2) == 0}
	k.Formats.AppendTime = rng.IntN(3) == 0 && k.Expiry.Producers == 0
	if rng.IntN(3) == 0 && k.Expiry.LogBytes == 0 {
		k.Formats.Codec = compressionTypes[drawCodec(rng)]
	}
	k.Formats.FlushMessages = world.OneOf(rng, 0, 0, 5, 1000)
}

// compressionTypes are the values of compression.type, by codec.
var compressionTypes = [...]string{
	record.None: "uncompressed", record.Gzip: "gzip", record.Snappy: "snappy", record.LZ4: "lz4", record.Zstd: "zstd",
}

// drawCodec returns any codec. Those that take most CPU time are rare.
func drawCodec(rng *rand.Rand) record.Codec {
	if rng.IntN(5) == 0 {
		return world.OneOf(rng, record.Gzip, record.Zstd)
	}
	return world.OneOf(rng, record.None, record.None, record.Snappy, record.LZ4)
}

// topicConfigs returns names and values in turn.
func (k formatParams) topicConfigs() (all []string) {
	if k.AppendTime {
		all = append(all, "message.timestamp.type", "LogAppendTime")
	}
	if k.Codec != "" {
		all = append(all, "compression.type", k.Codec)
	}
	return all
}

// flushConfigs returns names and values in turn. Records that are acknowledged before they are synced must survive a
// stop. After a crash of all nodes, none would be known to have them.
func (e *environment) flushConfigs() []string {
	n := e.params.Formats.FlushMessages
	if n == 0 || len(e.plan) > 0 || e.conditions.EndsUncleanly || e.conditions.LosesQuorum || e.params.IsLong() {
		return nil
	}
	return []string{"flush.messages", strconv.Itoa(n), "flush.ms", "300"}
}

// vary changes a new record, whose value begins with its number.
func (k formatParams) vary(rng *rand.Rand, r *record.Record) {
	if k.AppendTime {
		r.Timestamp = record.NoTimestamp // which the history takes for unknown
	}
	if !k.Varied {
		return
	}
	r.Headers = randomHeaders(rng)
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

// varyTimestamps gives unusual timestamps to some records of a batch, or to all.
func (k formatParams) varyTimestamps(rng *rand.Rand, records []record.Record) {
	const minute = 60_000
	if !k.Timestamps || k.AppendTime || rng.IntN(4) > 0 {
		return
	}
	now := records[0].Timestamp
	const none = record.NoTimestamp
	unusual := world.OneOf(rng, none, none, now-day.Milliseconds(), now, now+minute/10, now+30*minute)
	for i := rng.IntN(len(records)); i < len(records); i++ {
		records[i].Timestamp = unusual
	}
}

func nullOrEmpty(rng *rand.Rand) []byte { return world.OneOf(rng, nil, []byte{}) }

// randomHeaders returns up to three headers, and in half of the cases none. Keys may be repeated.
func randomHeaders(rng *rand.Rand) (all []record.Header) {
	for range max(rng.IntN(6)-2, 0) {
		value := world.OneOf(rng, nil, []byte{}, []byte{byte(rng.Uint32()), 0, 0xff})
		all = append(all, record.Header{Key: world.OneOf(rng, "", "h", "größe"), Value: value})
	}
	return all
}

// checkRecord compares a record that a consumer has read with the one that was sent. The history shows those that
// were never sent.
func (e *environment) checkRecord(at topicPartition, b record.Batch, r record.Record) {
	n, k := uint64(numberOf(r)), e.params.Formats
	hasFormat := strings.HasPrefix(at.topic, TopicPrefix) || IsTxnTopic(at.topic)
	if n == 0 || n > uint64(len(e.values.sent)) || !hasFormat {
		return
	}
	sent := e.values.sent[n-1]
	want := *sent.Record
	if k.AppendTime {
		want.Timestamp = r.Timestamp
	}
	switch {
	case !isSameRecord(r, want):
		e.reportError("%v has the record %+v, but %+v was sent", at.forChecker(), r, want)
	case k.AppendTime != (b.TimestampType() == record.LogAppendTime):
		e.reportError("offset %d of %v has the timestamp type %v", r.Offset, at.forChecker(), b.TimestampType())
	case k.AppendTime && (r.Timestamp < sent.createdAt || r.Timestamp > e.wallClock()) && e.hasExactClocks():
		e.reportError("offset %d of %v has the append time %d, but was sent at %d and read at %d",
			r.Offset, at.forChecker(), r.Timestamp, sent.createdAt, e.wallClock())
	case k.Codec != "" && k.Codec != compressionTypes[b.Codec()]:
		e.reportError("offset %d of %v has the codec %v instead of %s", r.Offset, at.forChecker(), b.Codec(), k.Codec)
	}
}
