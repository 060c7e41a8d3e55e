package shareclient

import (
	"math/rand/v2"
	"time"

	"odradek/checker"
	"odradek/models"
)

// Behavior says how a member fetches, and what it does with records. A field that ends with Every means one case in
// so many, and 0 none. All other records are accepted.
type Behavior struct {
	Version     int16 // of the requests; 2 has renewals and RecordLimit
	RecordLimit bool  // the acquire mode record_limit instead of batch_optimized
	MaxRecords  int32
	MinBytes    int32
	MaxBytes    int32
	MaxWait     time.Duration

	ReleaseEvery int
	RejectEvery  int
	PoisonEvery  int           // such a record is released at each delivery
	StallEvery   int           // such a record is held, and its lock may be renewed
	MaxStall     time.Duration // it should exceed the lock duration
	RepeatEvery  int           // such a record is acknowledged a second time
}

// Accepting returns the behavior of a member that accepts all records quickly.
func (b Behavior) Accepting() Behavior {
	b.ReleaseEvery, b.RejectEvery, b.PoisonEvery, b.StallEvery, b.RepeatEvery = 0, 0, 0, 0, 0
	b.MaxRecords, b.MinBytes = 500, 1
	return b
}

// heldRecord is an acquired offset. Its Type is that of its next acknowledgement.
type heldRecord struct {
	checker.ShareRecord
	dueAt int64
}

func oneIn(rng *rand.Rand, n int) bool { return n > 0 && rng.IntN(n) == 0 }

// decide draws the next acknowledgement of a record.
func (b Behavior) decide(rng *rand.Rand, r checker.ShareRecord, now int64) heldRecord {
	isStalled := b.StallEvery > 0 && (r.Type == models.Renew || oneIn(rng, b.StallEvery))
	switch {
	case isStalled && b.Version >= 2 && oneIn(rng, 2):
		r.Type = models.Renew
		return heldRecord{r, now + rng.Int64N(int64(b.MaxStall)/2)}
	case (b.PoisonEvery > 0 && r.Value%checker.Value(b.PoisonEvery) == 0) || oneIn(rng, b.ReleaseEvery):
		r.Type = models.Release
	case oneIn(rng, b.RejectEvery):
		r.Type = models.Reject
	default:
		r.Type = models.Accept
	}
	if isStalled {
		now += rng.Int64N(int64(b.MaxStall))
	}
	return heldRecord{r, now}
}
