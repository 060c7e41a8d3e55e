package txn

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// txnLookups looks up offsets by timestamp with read_committed. The result must not be a record of an open
// transaction. That is checked at the end of the run, when the record at each offset is known.
type txnLookups struct {
	*client.Env
	txns    *transactions
	client  *client.Client
	results map[kafka.Partition][]txnLookup
}

// txnLookup is the result of one lookup.
type txnLookup struct {
	offset     int64
	returnedAt time.Duration
}

// step looks up one random timestamp, and schedules the next step.
func (x *txnLookups) step() {
	if x.Stopped {
		return
	}
	x.World.After(x.World.RandomDuration(5*time.Millisecond, 50*time.Millisecond), x.step)
	t := x.TxnPartitions[x.World.Rand.IntN(len(x.TxnPartitions))]
	node, epoch, known := x.client.Leader(t)
	if !known {
		return
	}
	req := kafka.ListOffsetsRequest(t, epoch, x.WallClock()-x.World.Rand.Int64N(5000))
	req.Version, req.IsolationLevel = x.RandomVersion(req, 4), 1
	x.client.Send(node, req, false, func(resp kmsg.Response, err error) {
		if err != nil {
			x.client.SetLeaderStale(t)
			return
		}
		if got := kafka.FirstOffsetResult(resp); got.ErrorCode == 0 && got.Offset >= 0 {
			x.results[t] = append(x.results[t], txnLookup{got.Offset, x.World.Now()})
		}
	})
}

// check reports an error if a lookup returned a record before its transaction can have ended.
func (x *txnLookups) check(at kafka.Partition, r record.Record) {
	t := x.txns.bySentData[client.CheckerRecord(r, 0).Value]
	if t == nil || t.mayMix {
		return
	}
	for _, l := range x.results[at] {
		if l.offset == r.Offset && l.returnedAt < t.openUntil {
			x.ReportError("a lookup with read_committed returned offset %d of %s-%d at %v, but its transaction "+
				"%d was open until %v", l.offset, at.Topic, at.Index, l.returnedAt, t.number, t.openUntil)
		}
	}
}
