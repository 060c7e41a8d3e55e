package checker

import "slices"

// checkTxnSendSkips looks for records of others between two consecutive batches that a
// transaction sent to the partition.
func (p *partitionLog) checkTxnSendSkips() {
	last := map[int64]ID{}
	for _, id := range p.produces {
		r := p.row(id)
		if r.txn == 0 || r.count == 0 || p.baseOffset[id] == unknownBase {
			continue
		}
		if from, ok := last[r.txn]; ok {
			p.checkTxnSendSkip(from, id)
		}
		last[r.txn] = id
	}
}

// checkTxnSendSkip looks for a record of others between the batches a and b.
func (p *partitionLog) checkTxnSendSkip(a, b ID) {
	from, to := addOffset(p.baseOffset[a], int(p.row(a).count)), p.baseOffset[b]

	i, _ := slices.BinarySearchFunc(p.claims, from, func(s endClaim, at int64) int { return compare(s.start, at) })
	for ; i < len(p.claims) && p.claims[i].start < to; i++ {
		if s := &p.claims[i]; s.kind == appendedBatch && p.row(s.id).txn != p.row(a).txn {
			p.report("int-send-skip", []ID{a, s.id, b}, "between %d and %d is a record of another client, at %d",
				from-1, to, s.start)
			return
		}
	}
}
