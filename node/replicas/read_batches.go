package replicas

// This file is for parts of the node that consume a log themselves.

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/decompress"
)

// Pacer returns the pacer for all work of the shard on the batches of clients.
func (s *Set) Pacer() *decompress.Pacer { return s.pacer }

// Readable returns the offsets that a consumer may read from a replica, in either tier. The range is empty while they
// are not known.
func Readable(r *Replica, isReadCommitted bool) record.Range {
	switch {
	case !r.hasLogBounds():
		return record.Range{}
	case isReadCommitted:
		return record.Range{From: r.logStart(), To: r.partition.LastStable()}
	}
	return record.Range{From: r.logStart(), To: r.partition.HighWatermark()}
}

// Batch is a batch with a correct checksum and offset.
type Batch struct {
	record.Batch
	IsAborted bool // set only for read_committed
}

// ReadBatches reads from a leader into memory, as a consumer would. The batches follow one another, and there are no
// records between from and the first. There are none while the object store loads them.
func ReadBatches(t *env.Task, r *Replica, from int64, maxBytes int, isReadCommitted bool) ([]Batch, error) {
	q := ReadRequest{
		MaxBytes: maxBytes, MinOne: true, Reader: Reader{ReplicaID: -1, ReadCommitted: isReadCommitted},
		Parts: []ReadPart{{Key: r.key, Offset: from, MaxBytes: maxBytes, LeaderEpoch: -1, LastEpoch: -1}},
	}
	var res *ReadResult
	q.Serve(r.s, r.s.Index, func(results []ReadResult) { res = &results[0] })
	if err := t.Await(func() bool { return res != nil }); err != nil {
		return nil, err
	}
	if res.Code != 0 || res.Slice.Size == 0 {
		return nil, kerr.ErrorForCode(res.Code)
	}
	data, err := res.Slice.ReadAll(t)
	if errors.Is(err, env.ErrCancelled) {
		return nil, err
	}
	if !isReadCommitted {
		res.Aborted = nil // the object store always lists them
	}
	batches := res.intactBatches(data, from)
	if len(batches) > 0 {
		return batches, nil
	}
	if r.isReady() && !res.IsRemote {
		r.Verify(from)
	}
	return nil, kerr.KafkaStorageError
}

// intactBatches returns the batches in the bytes of a result, up to the first that is incomplete, damaged, or after a
// gap. No checksum covers the offset of a batch, so that of the first is compared with what the log knows.
func (res *ReadResult) intactBatches(data []byte, from int64) (all []Batch) {
	aborted := map[int64][]record.Range{}
	for _, x := range res.Aborted {
		aborted[x.ProducerID] = append(aborted[x.ProducerID], record.Range{From: x.FirstOffset, To: x.Marker})
	}
	for b, err := range record.Batches(data) {
		if err != nil || record.Check(b) != nil || b.NextOffset() <= from {
			break
		}
		isExpected := b.BaseOffset() == from
		if len(all) == 0 {
			isExpected = res.IsRemote || b.NextOffset() == res.Slice.FirstBatchEnd()
		}
		if !isExpected {
			break
		}
		contains := func(x record.Range) bool { return x.From <= b.LastOffset() && b.LastOffset() < x.To }
		isAborted := b.IsTransactional() && slices.ContainsFunc(aborted[b.ProducerID()], contains)
		all, from = append(all, Batch{b, isAborted}), b.NextOffset()
	}
	return all
}
