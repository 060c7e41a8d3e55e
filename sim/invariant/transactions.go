package invariant

import (
	"slices"

	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// committedTransactions are the transactions in the committed part of a log.
type committedTransactions struct {
	all []transactionSpan // by their first offsets
	end int64             // the batches below are in all
}

// transactionSpan is a transaction from its first record to its marker.
type transactionSpan struct {
	producerID    int64
	first, marker int64 // marker is -1 while there is none
}

// checkLastStable checks that a replica's last stable offset is not above the first record of a transaction
// without a marker below the high watermark: consumers with read_committed would read its records. Only the
// topics that transactional clients use are checked. A replica whose transactions lack damaged records neither
// leads nor serves these offsets.
func (x *Checker) checkLastStable(n *world.Node, p *partitionState, r replicaView) error {
	if !workload.IsTxnTopic(r.name) || r.truncating || x.w.Exempts(exemption.IncompleteState, r.isIncomplete) {
		return nil
	}
	if r.lastStable > r.highWatermark {
		return p.violation("last-stable-above-high-watermark", "on node %d it is %d, but the high watermark is %d",
			id(n), r.lastStable, r.highWatermark)
	}
	p.transactions.read(n, p, r.highWatermark)
	if p.transactions.end < r.highWatermark {
		return nil // a part of the log is not in the page cache yet
	}
	for _, t := range p.transactions.all {
		if t.first < r.lastStable && t.first >= r.start && (t.marker < 0 || t.marker >= r.highWatermark) {
			return p.violation("last-stable-too-high", "on node %d it is %d, but the transaction of producer %d, "+
				"which begins at %d, has no marker below the high watermark %d",
				id(n), r.lastStable, t.producerID, t.first, r.highWatermark)
		}
	}
	return nil
}

// read adds the batches of a node's log below its high watermark that are not in x. All replicas have the same
// ones.
func (x *committedTransactions) read(n *world.Node, p *partitionState, highWatermark int64) {
	if x.end >= highWatermark {
		return
	}
	n.Disk().EachWritten(p.dirOn(n), func(name string, data []byte) {
		base, is := baseOf(name)
		if !is || base >= highWatermark {
			return
		}
		for b, err := range record.Batches(data) {
			deleted := err == nil && b.BaseOffset() > x.end && b.BaseOffset() <= p.start
			if err != nil || (b.BaseOffset() > x.end && !deleted) || b.NextOffset() > highWatermark {
				return
			}
			if n.WasDamaged() && record.Check(b) != nil {
				return
			}
			if b.BaseOffset() == x.end || deleted {
				x.add(b)
			}
		}
	})
}

// add adds the next batch.
func (x *committedTransactions) add(b record.Batch) {
	x.end = b.NextOffset()
	if !b.IsTransactional() {
		return
	}
	i := slices.IndexFunc(x.all, func(t transactionSpan) bool { return t.producerID == b.ProducerID() && t.marker < 0 })
	_, _, isMarker := record.ReadMarkerBatch(b)
	switch {
	case isMarker && i >= 0:
		x.all[i].marker = b.BaseOffset()
	case !isMarker && i < 0:
		x.all = append(x.all, transactionSpan{b.ProducerID(), b.BaseOffset(), -1})
	}
}
