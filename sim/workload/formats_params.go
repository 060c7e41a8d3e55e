package workload

import (
	"math/rand/v2"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/world"
)

// FormatParams vary the records of all producers, and how the topics store them. The workload has no clients of its
// own: every consumer compares each record with the one that was sent.
type FormatParams struct {
	Varied        bool   // records have headers, and null or empty keys and values
	Timestamps    bool   // some timestamps are missing, a day old, or in the future
	AppendTime    bool   // message.timestamp.type=LogAppendTime
	Codec         string `json:",omitzero"` // compression.type; "": that of the producer
	FlushMessages int    `json:",omitzero"` // flush.messages, if no node crashes; 0: the default
}

func (FormatParams) define() definition {
	return definition{
		help: "records with headers, null keys and values, other timestamps, or recompression",
		draw: drawFormats,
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
	k.Formats = FormatParams{Varied: true, Timestamps: rng.IntN(2) == 0}
	k.Formats.AppendTime = rng.IntN(3) == 0 && k.Expiry.Producers == 0
	if rng.IntN(3) == 0 && k.Expiry.LogBytes == 0 {
		k.Formats.Codec = CompressionTypes[DrawCodec(rng)]
	}
	k.Formats.FlushMessages = world.OneOf(rng, 0, 0, 5, 1000)
}

// CompressionTypes are the values of compression.type, by codec.
var CompressionTypes = [...]string{
	record.None: "uncompressed", record.Gzip: "gzip", record.Snappy: "snappy", record.LZ4: "lz4", record.Zstd: "zstd",
}

// DrawCodec returns any codec. Those that take most CPU time are rare.
func DrawCodec(rng *rand.Rand) record.Codec {
	if rng.IntN(5) == 0 {
		return world.OneOf(rng, record.Gzip, record.Zstd)
	}
	return world.OneOf(rng, record.None, record.None, record.Snappy, record.LZ4)
}

// topicConfigs returns names and values in turn.
func (k FormatParams) topicConfigs() (all []string) {
	if k.AppendTime {
		all = append(all, "message.timestamp.type", "LogAppendTime")
	}
	if k.Codec != "" {
		all = append(all, "compression.type", k.Codec)
	}
	return all
}
