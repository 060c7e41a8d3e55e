package workload

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/checker"
	"odradek/node/record"
)

// topicPartition is a partition that clients use.
type topicPartition struct {
	topic   string
	topicID [16]byte
	index   int32
}

// forChecker returns the partition in the form of package checker.
func (t topicPartition) forChecker() checker.TP {
	return checker.TP{Topic: t.topic, Partition: t.index}
}

// values numbers the records of a run, so that each is unique, and keeps them for a comparison with those that are
// read.
type values struct {
	format formatParams
	sent   []sentRecord // by number, from 1 on
}

// sentRecord is a record as its producer has created it.
type sentRecord struct {
	*record.Record
	createdAt int64 // in ms
}

// newRecords returns n records. The value of each is a unique number and random padding, unless the records of the
// run are varied.
func (v *values) newRecords(rng *rand.Rand, n int, now int64, padding int) []record.Record {
	rs := make([]record.Record, n)
	for i := range rs {
		v.sent = append(v.sent, sentRecord{&rs[i], now})
		b := binary.BigEndian.AppendUint64(nil, uint64(len(v.sent)))
		rs[i] = record.Record{Timestamp: now - rng.Int64N(5000), Value: append(b, make([]byte, rng.IntN(padding+1))...)}
		if rng.IntN(2) == 0 {
			rs[i].Key = b
		}
		v.format.vary(rng, &rs[i])
	}
	return rs
}

// numberOf returns the number of a record. It is in the value, or else in the key, or else in the first header.
func numberOf(r record.Record) checker.Value {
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

// checkerRecord returns a record in the form in which the history has it.
func checkerRecord(r record.Record, offset int64) checker.Record {
	return checker.Record{Offset: offset, Timestamp: r.Timestamp, Value: numberOf(r)}
}

// isSameRecord reports whether two records have the same timestamp, key, value and headers. Null differs from empty.
func isSameRecord(a, b record.Record) bool {
	isSame := func(x, y []byte) bool { return bytes.Equal(x, y) && (x == nil) == (y == nil) }
	isSameHeader := func(x, y record.Header) bool { return x.Key == y.Key && isSame(x.Value, y.Value) }
	return a.Timestamp == b.Timestamp && isSame(a.Key, b.Key) && isSame(a.Value, b.Value) &&
		slices.EqualFunc(a.Headers, b.Headers, isSameHeader)
}

// buildBatch returns a batch with the fields of build and these records.
func buildBatch(build *record.Builder, records []record.Record) record.Batch {
	for _, r := range records {
		build.Append(r)
	}
	b, err := build.Build()
	if err != nil {
		panic("sim: " + err.Error())
	}
	return b
}

// classifyError classifies the error code of a Produce response. failed means that the batch
// was certainly not appended, again that a retry can help.
func classifyError(code int16) (failed, again bool) {
	err := kerr.ErrorForCode(code)
	switch {
	case errors.Is(err, kerr.RequestTimedOut), errors.Is(err, kerr.KafkaStorageError),
		errors.Is(err, kerr.NotEnoughReplicasAfterAppend),
		errors.Is(err, kerr.NotLeaderForPartition):
		return false, true // the batch may have been appended all the same
	case errors.Is(err, kerr.UnknownServerError):
		return false, false
	case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.UnknownTopicID),
		errors.Is(err, kerr.NotEnoughReplicas),
		errors.Is(err, kerr.LeaderNotAvailable):
		return true, true
	}
	return true, false
}
