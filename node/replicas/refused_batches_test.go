package replicas

import (
	"math"
	"testing"

	"odradek/node/access/limit"
	"odradek/node/meta"
	"odradek/node/record"
)

// idempotentBatch returns a batch of one record in epoch 0.
func idempotentBatch(t *testing.T, producer int64, sequence int32) record.Batch {
	builder := record.NewBuilder(nil)
	builder.ProducerID, builder.ProducerEpoch, builder.BaseSequence = producer, 0, sequence
	builder.Append(record.Record{})
	b, err := builder.Build()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// From seed 87 with --groups --journal: a full disk refused the first batch of a producer, and took its second.
func TestOnlyLaterBatchesOvertakeARefusedOne(t *testing.T) {
	all, key := newAppendOrder(0).refused, meta.PartitionKey{}
	all.add(0, key, record.Batch("too short"), limit.Client{})
	all.add(0, key, idempotentBatch(t, 1, math.MaxInt32), limit.Client{})
	all.add(1, key, idempotentBatch(t, 1, 0), limit.Client{})
	for sequence, want := range map[int32]bool{math.MaxInt32 - 1: false, math.MaxInt32: false, 0: true, 1: true} {
		if got := all.isOvertakenBy(1, key, idempotentBatch(t, 1, sequence)); got != want {
			t.Errorf("sequence %d overtakes: %v", sequence, got)
		}
	}
	if all.isOvertakenBy(1, key, idempotentBatch(t, 2, 0)) {
		t.Error("another producer has to wait")
	}
	if all.isOvertakenBy(refusalLifetime, key, idempotentBatch(t, 1, 0)) {
		t.Error("the refusal does not expire")
	}
}

func TestRefusalsAreLimitedAndExpire(t *testing.T) {
	all := newAppendOrder(0).refused
	for id := range int64(maxRefusals + 1) {
		all.add(0, meta.PartitionKey{}, idempotentBatch(t, id, 0), limit.Client{})
	}
	if len(all.first) != maxRefusals {
		t.Errorf("%d refusals are kept, want %d", len(all.first), maxRefusals)
	}
	all.add(refusalLifetime, meta.PartitionKey{}, idempotentBatch(t, 0, 0), limit.Client{})
	if len(all.first) != 1 {
		t.Errorf("%d refusals are kept after the others have expired, want 1", len(all.first))
	}
}

func TestATenantCannotUseUpTheRefusals(t *testing.T) {
	all := refusedBatches{first: map[refusalKey]refusal{}}
	for id := range int64(maxRefusals) {
		all.add(0, meta.PartitionKey{}, idempotentBatch(t, id, 5), limit.Tenant("User:a"))
	}
	all.add(0, meta.PartitionKey{}, idempotentBatch(t, maxRefusals, 5), limit.Tenant("User:b"))
	if !all.isOvertakenBy(0, meta.PartitionKey{}, idempotentBatch(t, maxRefusals, 6)) {
		t.Error("the refusal of another tenant is not kept")
	}
}
