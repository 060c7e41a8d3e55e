package storage

import (
	"fmt"
	"slices"
	"testing"
)

// A bound that is too low hides aborted transactions from consumers. Found by seed 7912 with transactions.
func TestAFlippedBitDoesNotLowerTheBoundOfARead(t *testing.T) {
	if wrong := flipIndexBits(); wrong != "" {
		t.Error(wrong)
	}
}

func flipIndexBits() (wrong string) {
	const batches, bytes, records = 16, 100, 9 // of each batch
	var file []byte
	for k := uint32(2); k < batches; k += 2 {
		file = be.AppendUint32(be.AppendUint32(file, (k+1)*records-1), k*bytes)
	}
	for bit := range 8 * len(file) {
		damaged := slices.Clone(file)
		damaged[bit/8] ^= 1 << (bit % 8)
		index, err := ParseOffsetIndex(damaged, batches*bytes)
		for k := int64(1); k <= batches && err == nil; k++ {
			if bound := index.offsetAfter(k * bytes); bound < k*records {
				return fmt.Sprintf("bit %d: the first %d records end at offset %d", bit, k*records, bound)
			}
		}
	}
	return ""
}
