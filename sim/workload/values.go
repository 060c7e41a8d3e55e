package workload

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"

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

// values numbers the records of a run, so that each value is unique.
type values struct{ last uint64 }

// newRecords returns n records. The value of each is a unique number and random padding.
func (v *values) newRecords(rng *rand.Rand, n int, now int64, padding int) []record.Record {
	rs := make([]record.Record, n)
	for i := range rs {
		v.last++
		b := binary.BigEndian.AppendUint64(nil, v.last)
		rs[i] = record.Record{Timestamp: now - rng.Int64N(5000), Value: append(b, make([]byte, rng.IntN(padding+1))...)}
		if rng.IntN(2) == 0 {
			rs[i].Key = b
		}
	}
	return rs
}

// checkerRecord returns a record in the form in which the history has it.
func checkerRecord(r record.Record, offset int64) checker.Record {
	value := checker.Value(0)
	if len(r.Value) >= 8 {
		value = checker.Value(binary.BigEndian.Uint64(r.Value))
	}
	return checker.Record{Offset: offset, Timestamp: r.Timestamp, Value: value}
}

// classifyError classifies the error code of a Produce response. failed means that the batch
// was certainly not appended, again that a retry can help.
func classifyError(code int16) (failed, again bool) {
	err := kerr.ErrorForCode(code)
	switch {
	case errors.Is(err, kerr.RequestTimedOut), errors.Is(err, kerr.KafkaStorageError), errors.Is(err, kerr.NotEnoughReplicasAfterAppend),
		errors.Is(err, kerr.NotLeaderForPartition):
		return false, true // the batch may have been appended all the same
	case errors.Is(err, kerr.UnknownServerError):
		return false, false
	case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.NotEnoughReplicas),
		errors.Is(err, kerr.LeaderNotAvailable):
		return true, true
	}
	return true, false
}
