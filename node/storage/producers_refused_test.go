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
	p.RememberRefused(withSequence(0)[:record.HeaderSize-1])
	p.RememberRefused(withSequence(0))
	p.RememberRefused(withSequence(1))
	if _, err := p.Check(withSequence(1)); err == nil {
		t.Error("the second batch is accepted first")
	}
	if _, err := p.Check(withSequence(0)); err != nil {
		t.Error(err)
	}
}
