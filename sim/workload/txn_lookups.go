package workload

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// txnLookups looks up offsets by timestamp with read_committed. The result must not be a record of an open
// transaction. That is checked at the end of the run, when the record at each offset is known.
type txnLookups struct {
	*environment
	client  *client
	results map[topicPartition][]txnLookup
}

// txnLookup is the result of one lookup.
type txnLookup struct {
	offset     int64
	returnedAt time.Duration
}

// step looks up one random timestamp, and schedules the next step.
func (x *txnLookups) step() {
	if x.stopped {
		return
	}
	x.w.After(x.w.RandomDuration(5*time.Millisecond, 50*time.Millisecond), x.step)
	t := x.txns.partitions[x.w.Rand.IntN(len(x.txns.partitions))]
	node, epoch, known := x.client.leader(t)
	if !known {
		return
	}
	req := listOffsetsRequest(t, epoch, x.wallClock()-x.w.Rand.Int64N(5000))
	req.Version, req.IsolationLevel = x.randomVersion(req, 4), 1
	x.client.send(node, req, false, func(resp kmsg.Response, err error) {
		if err != nil {
			x.client.setLeaderStale(t)
			return
		}
		if got := firstOffsetResult(resp); got.ErrorCode == 0 && got.Offset >= 0 {
			x.results[t] = append(x.results[t], txnLookup{got.Offset, x.w.Now()})
		}
	})
}

// check reports an error if a lookup returned a record before its transaction can have ended.
func (x *txnLookups) check(at topicPartition, r record.Record) {
	t := x.txns.bySentData[checkerRecord(r, 0).Value]
	if t == nil || t.mayMix {
		return
	}
	for _, l := range x.results[at] {
		if l.offset == r.Offset && l.returnedAt < t.openUntil {
			x.reportError("a lookup with read_committed returned offset %d of %s-%d at %v, but its transaction "+
				"%d was open until %v", l.offset, at.topic, at.index, l.returnedAt, t.number, t.openUntil)
		}
	}
}
