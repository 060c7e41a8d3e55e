package record

import "math"

// NextSequence returns the sequence number delta records after seq. Sequence numbers restart at 0
// after MaxInt32. Both arguments must not be negative.
func NextSequence(seq, delta int32) int32 {
	if seq > math.MaxInt32-delta {
		return delta - (math.MaxInt32 - seq) - 1
	}
	return seq + delta
}
