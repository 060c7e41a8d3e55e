package client

import (
	"encoding/binary"
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/workload"
)

// Values numbers the records of a run, so that each is unique, and keeps them for a comparison with those that are
// read.
type Values struct {
	format workload.FormatParams
	sent   []sentRecord // by number, from 1 on
}

// sentRecord is a record as its producer has created it.
type sentRecord struct {
	*record.Record
	createdAt int64 // in ms
}

// NewRecords returns n records. The value of each is a unique number and random padding, unless the records of the
// run are varied.
func (v *Values) NewRecords(rng *rand.Rand, n int, now int64, padding int) []record.Record {
	rs := make([]record.Record, n)
	for i := range rs {
		v.sent = append(v.sent, sentRecord{&rs[i], now})
		b := binary.BigEndian.AppendUint64(nil, uint64(len(v.sent)))
		rs[i] = record.Record{Timestamp: now - rng.Int64N(5000), Value: append(b, make([]byte, rng.IntN(padding+1))...)}
		if rng.IntN(2) == 0 {
			rs[i].Key = b
		}
		v.vary(rng, &rs[i])
	}
	return rs
}

// NumberOf returns the number of a record. It is in the value, or else in the key, or else in the first header.
func NumberOf(r record.Record) checker.Value {
	switch {
	case len(r.Value) >= 8:
		return checker.Value(binary.BigEndian.Uint64(r.Value))
	case len(r.Key) >= 8:
		return checker.Value(binary.BigEndian.Uint64(r.Key))
	case len(r.Headers) > 0 && len(r.Headers[0].Value) >= 8:
		return checker.Value(binary.BigEndian.Uint64(r.Headers[0].Value))
	}
	return 0
}

// CheckerRecord returns a record in the form in which the history has it.
func CheckerRecord(r record.Record, offset int64) checker.Record {
	return checker.Record{Offset: offset, Timestamp: r.Timestamp, Value: NumberOf(r)}
}

// RecordFor returns a Produce request with one record for a partition.
func (e *Env) RecordFor(topic [16]byte, partition int32) *kmsg.ProduceRequest {
	build := record.NewBuilder(nil)
	build.Append(record.Record{Timestamp: e.WallClock(), Value: []byte("x")})
	raw, err := build.Build()
	if err != nil {
		panic("sim: " + err.Error())
	}
	p := kmsg.NewProduceRequestTopicPartition()
	p.Partition, p.Records = partition, raw
	t := kmsg.NewProduceRequestTopic()
	t.TopicID, t.Partitions = topic, append(t.Partitions, p)
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis, req.Topics = 13, -1, 1000, append(req.Topics, t)
	return req
}
