package invariant

import (
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// checkLog compares what an open log assumes with its files, after a step that has changed its replica.
func (l *shardView) checkLog(was, now replicaView) error {
	r, w := &l.buffer, l.checker.w
	isOpen := r.Log != nil && !now.truncating && now.replayedEpoch >= 0
	if !isOpen || w.Exempts(exemption.DamagedReplica, l.node.WasDamaged()) {
		return nil
	}
	p := l.checker.partition(now.partitionKey, now.name)
	if now.synced != was.synced {
		if err := p.checkSynced(l.node, r); err != nil {
			return err
		}
	}
	if w.Exempts(exemption.IncompleteState, now.isIncomplete) ||
		w.Exempts(exemption.FlippedHeader, w.HasFlippedRecords) {
		return nil
	}
	isRebuilt := was.partitionKey != now.partitionKey || !was.loaded || was.closed || was.truncating
	if isRebuilt {
		if err := p.checkNoLaterFiles(l.node, r); err != nil {
			return err
		}
	}
	due := l.process.derivedDue
	if isRebuilt || now.start != was.start || now.aborted < was.aborted {
		due[now.partitionKey] = 0
	}
	if r.Written < r.End || r.End < due[now.partitionKey] || p.original != nil || p.mayLoseCommitted {
		return nil
	}
	due[now.partitionKey] = 2*r.End - r.Start + minDerivedInterval
	return p.checkDerived(l.node, r)
}

// minDerivedInterval is the least number of appended records between two comparisons of the derived state. The interval
// grows with the log, so that all comparisons together read each record twice.
const minDerivedInterval = 32

// checkSynced checks that a sync has covered each batch that a log takes to be synced. The journal drops such batches,
// and recovery does not verify them. A follower's log may start inside its first batch: the deleted records of that
// batch count as synced before it is written, but the batch does not.
func (p *partitionState) checkSynced(n *world.Node, r *replicas.State) (err error) {
	r.Log.SegmentFiles(func(file env.FileID, synced int64) {
		b := record.Batch(n.Disk().FirstUnsynced(file))
		if len(b) < record.HeaderSize || b.Magic() != record.Magic {
			return
		}
		startsInside := synced <= r.Start && synced < b.NextOffset()
		if b.BaseOffset() < synced && !startsInside {
			err = p.violation("not-synced", "node %d takes the records below %d to be synced, but no sync has "+
				"covered the batch at %d", id(n), synced, b.BaseOffset())
		}
	})
	return err
}

// checkNoLaterFiles checks that a log that was just opened or truncated has no segment or producer snapshot above its
// end. Other records will have these offsets. An empty log may be about to begin at a later offset.
func (p *partitionState) checkNoLaterFiles(n *world.Node, r *replicas.State) (err error) {
	if r.Start == r.End {
		return nil
	}
	n.Disk().EachWritten(r.Dir+"/"+p.name, func(name string, _ []byte) {
		digits := strings.TrimSuffix(strings.TrimSuffix(name, ".snapshot"), logFile)
		offset, notNumber := strconv.ParseInt(digits, 10, 64)
		if notNumber == nil && offset > r.End {
			err = p.violation("file-above-end", "the log of node %d ends at %d, but has %s", id(n), r.End, name)
		}
	})
	return err
}
