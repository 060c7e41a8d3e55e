package partition

import (
	"time"

	"odradek/node/record"
)

// Observer is notified of each step of replication that a replica takes. The simulator compares these steps with the
// model of the proof. An Observer may read the replica, and must not change it.
//
// A method in the present tense is called before the step, and one in the past tense after it.
type Observer interface {
	// Applied is called when the replica has new metadata, before it acts on them.
	Applied()
	// Attached is called when the replica has a log and its high watermark, before it acts on them.
	Attached()
	// Advanced is called by Partition.LogAdvanced.
	Advanced()
	SetsHighWatermark(offset int64)
	ReleasesLoss()

	// Wrote is called when a leader has appended a batch.
	Wrote(record.Batch)
	ComparedLogs(lastEpoch int32, result FollowerFetchResult)
	CountsFetch(FollowerFetchRequest)
	// Proposes is called with the replica that a new proposal would add to the ISR, or -1.
	Proposes(joining int32)
	// CheckedLag is called when a leader has searched for followers that lag, and has proposed no change.
	CheckedLag(now, maxLag time.Duration)
	// HandlesResponse is called with the result of the last attempt of the pending proposal.
	HandlesResponse(error)

	Fetches()
	// Appended is called when a follower has appended a batch at the offset from.
	Appended(from int64, leaderEpoch int32)
	// Truncates is called before a truncation at an offset, or with fully before the log begins again there.
	Truncates(to int64, fully bool)
}

// SetObserver sets the observer, until Close.
func (p *Partition) SetObserver(o Observer) { p.local.observer = o }

// noObserver is the Observer in production.
type noObserver struct{}

func (noObserver) Applied()                                {}
func (noObserver) Attached()                               {}
func (noObserver) Advanced()                               {}
func (noObserver) SetsHighWatermark(int64)                 {}
func (noObserver) ReleasesLoss()                           {}
func (noObserver) Wrote(record.Batch)                      {}
func (noObserver) ComparedLogs(int32, FollowerFetchResult) {}
func (noObserver) CountsFetch(FollowerFetchRequest)        {}
func (noObserver) Proposes(int32)                          {}
func (noObserver) CheckedLag(_, _ time.Duration)           {}
func (noObserver) HandlesResponse(error)                   {}
func (noObserver) Fetches()                                {}
func (noObserver) Appended(int64, int32)                   {}
func (noObserver) Truncates(int64, bool)                   {}
