package checker

import (
	"maps"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"odradek/models"
)

// checkWithPorcupine gives the windows of a share partition to Porcupine.
func (p *sharePartition) checkWithPorcupine() {
	limit := time.Duration(p.opts.WindowSeconds) * time.Second
	for _, w := range p.windows() {
		p.result.Stats.Windows++
		switch porcupine.CheckOperationsTimeout(w.model, w.ops, limit) {
		case porcupine.Illegal:
			p.reportAt("porcupine-illegal", p.tp, w.ids, "group %s: no order is possible for the key of offset %d",
				p.Name, w.ops[0].Input.(models.Acquire).Offset)
		case porcupine.Unknown:
			p.reportAt("porcupine-unknown", p.tp, w.ids, "no verdict within %v", limit)
		}
	}
}

// windows returns the operations on consecutive records of one key in one leader epoch. The last record of a window
// is also the first of the next.
func (p *sharePartition) windows() (all []porcupineWindow) {
	const opsPerRecord = 4 // about
	step := max(p.opts.WindowSize/opsPerRecord, 1)
	model := models.ShareKey{
		Lock: int64(p.Lock), Backoff: int64(p.Backoff), MaxBackoff: int64(p.MaxBackoff), DeliveryLimit: p.DeliveryLimit,
	}.Model()
	for _, records := range p.byKey() {
		if len(records) == 1 && len(records[0].deliveries) < 2 && len(records[0].acks) < 2 {
			continue // there is only one order
		}
		for from := 0; from < len(records); from += step {
			all = append(all, p.windowsOf(model, records[from:min(from+step+1, len(records))])...)
		}
	}
	return all
}

// windowsOf returns a window for each leader epoch that has certainly delivered one of the records.
func (p *sharePartition) windowsOf(model porcupine.Model, records []*queuedRecord) (all []porcupineWindow) {
	byEpoch := map[int64]*porcupineWindow{}
	for _, q := range records {
		for _, d := range q.deliveries {
			epoch := d.minEpoch()
			if epoch != d.maxEpoch() {
				continue
			}
			if byEpoch[epoch] == nil {
				byEpoch[epoch] = &porcupineWindow{model: model}
			}
			p.addDelivery(byEpoch[epoch], q, d)
		}
	}
	for _, epoch := range slices.Sorted(maps.Keys(byEpoch)) {
		all = append(all, *byEpoch[epoch])
	}
	return all
}

// addDelivery adds a delivery and its successful acknowledgements to a window.
func (p *sharePartition) addDelivery(w *porcupineWindow, q *queuedRecord, d *delivery) {
	add := func(id ID, input any) {
		r := p.row(id)
		w.ids = append(w.ids, id)
		op := porcupine.Operation{ClientId: int(r.process), Input: input, Call: r.invoke, Return: r.ret}
		w.ops = append(w.ops, op)
	}
	isOutside := func(a acknowledgement) bool { return a.outcome != OK || !hasSameLeader(a.row, d.row) }
	hasOtherLeader := func(other *delivery) bool { return !hasSameLeader(other.row, d.row) }
	in := models.Acquire{
		Offset: q.Offset, Member: p.history.memberships.values[d.membership].MemberID, Count: d.record.Count,
		Sent: d.invoke, Received: d.ret, SessionUntil: p.sessionUntil(d),
		MayVanish: !q.isKept || p.exhaustedUnseenAt(q) != never || slices.ContainsFunc(q.acks, isOutside) ||
			slices.ContainsFunc(q.deliveries, hasOtherLeader),
	}
	if i := slices.IndexFunc(d.acks, isOutside); i >= 0 {
		in.SessionUntil = min(in.SessionUntil, d.acks[i].invoke)
	}
	add(d.id, in)
	for _, a := range d.acks {
		if !isOutside(a) {
			add(a.id, models.Acknowledge{
				Offset: q.Offset, Member: in.Member, Type: a.action, Sent: a.invoke, Received: a.ret,
			})
		}
	}
}
