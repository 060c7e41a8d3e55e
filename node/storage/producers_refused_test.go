package storage

import (
	"encoding/binary"
	"testing"

	"odradek/node/record"
)

// From seed 87 with --groups --journal: a full disk refused the first batch of a producer, and took its second.
func TestNoBatchOvertakesARefusedFirstOne(t *testing.T) {
	const magicAt, sequenceAt = 16, 53
	withSequence := func(first uint32) record.Batch {
		b := make(record.Batch, record.HeaderSize) // of producer 0 in epoch 0
		b[magicAt] = record.Magic
		binary.BigEndian.PutUint32(b[sequenceAt:], first)
		return b
	}
	p := NewProducers()
	p.RememberRefused(withSequence(0), 0)
	p.RememberRefused(withSequence(1), 0)
	if _, err := p.Check(withSequence(1)); err == nil {
		t.Error("the second batch is accepted first")
	}
	if _, err := p.Check(withSequence(0)); err != nil {
		t.Error(err)
	}
}

func TestRefusedProducersAreLimitedAndExpire(t *testing.T) {
	p := NewProducers()
	refuse := func(id, now int64) {
		build := record.NewBuilder(nil)
		build.ProducerID, build.ProducerEpoch, build.BaseSequence = id, 0, 0
		build.Append(record.Record{Timestamp: 1 << 60})
		b, err := build.Build()
		if err != nil {
			t.Fatal(err)
		}
		p.RememberRefused(b, now)
	}
	for id := range int64(2 * maxRefused) {
		refuse(id, 100)
		p.Expire(100, 50)
	}
	if p.Len() != maxRefused {
		t.Errorf("%d producers are known, want %d", p.Len(), maxRefused)
	}
	p.Expire(150, 50)
	refuse(0, 150)
	if p.Len() != 1 {
		t.Errorf("%d producers are known after the others have expired, want 1", p.Len())
	}
}
