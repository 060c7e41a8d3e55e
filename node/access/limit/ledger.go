package limit

import (
	"fmt"
	"time"

	"odradek/node/config"
	"odradek/node/machine"
	"odradek/node/metrics"
)

// shareDelay is the time after which the other shards learn of changes, unless the limit is strict.
const shareDelay = 100 * time.Millisecond

// overrunFactor is the multiple of a limit from which on CheckOverrun refuses a tenant.
const overrunFactor = 2

// Ledger has the usage of a broker's limits, as one shard knows it. Each shard counts the usage in all shards, except
// for fetch sessions. The usage of Metadata is in the image instead. The zero value allows everything.
type Ledger struct {
	Refusals

	machine  *machine.Machine
	shards   int
	rules    [KindCount]Rule
	usage    [KindCount]Usage
	unshared [KindCount]Usage // not yet sent to the other shards
	isDue    bool             // a timer will send that
}

// NewLedger returns the ledger of a shard. It allows everything until Configure.
func NewLedger(m *machine.Machine, shards int) *Ledger {
	l := &Ledger{machine: m, shards: shards}
	machine.AddReceiver(m, l)
	return l
}

// Configure takes the sizes of the limits.
func (l *Ledger) Configure(c *config.Broker) {
	for k := range KindCount {
		l.rules[k] = NewRule(k, c)
	}
	slots := &l.rules[FetchSessions].Size
	*slots = max(*slots/int64(l.shards), 1)
}

// Usage returns the amounts of all limits. They must not be modified.
func (l *Ledger) Usage() *[KindCount]Usage { return &l.usage }

// Total returns the amount of all owners.
func (l *Ledger) Total(k Kind) int64 { return l.usage[k].Total() }

// IsAmple reports whether so little is used that no client can be refused an amount. The limit must not be strict.
func (l *Ledger) IsAmple(k Kind, amount int64) bool {
	return l.usage[k].Total()+amount <= l.rules[k].Size/leastFraction
}

// HasRoom reports whether a client may add an amount.
func (l *Ledger) HasRoom(k Kind, c Client, amount int64) bool {
	return l.rules[k].Check(&l.usage[k], c, amount, 0) == nil
}

// Check is Rule.Check, and counts and logs the refusal. subject is what would be refused, such as "JoinGroup".
func (l *Ledger) Check(k Kind, c Client, subject string, amount, moved int64) error {
	refusal := l.rules[k].Check(&l.usage[k], c, amount, moved)
	if refusal == nil {
		return nil
	}
	l.Refusals.Add(l.machine, c, subject, refusal)
	return refusal
}

// CheckOverrun returns an error if a tenant has far more than a whole limit. That is possible because some state grows
// without a request that could be checked, such as the assignments of a group when its topics grow.
func (l *Ledger) CheckOverrun(owner, subject string) error {
	for k := range KindCount {
		size := l.rules[k].Size
		if owner != NoOwner && size > 0 && l.usage[k].Of(owner) > overrunFactor*size {
			refusal := &Refusal{k.String(), fmt.Sprintf("%.200s has %d, more than twice the limit %v (%d). %s",
				owner, l.usage[k].Of(owner), k, size, kinds[k].remedy)}
			l.Refusals.Add(l.machine, Tenant(owner), subject, refusal)
			return refusal
		}
	}
	return nil
}

// Add counts an amount, which may be negative.
func (l *Ledger) Add(k Kind, owner string, amount int64) {
	l.usage[k].Add(owner, amount)
	if l.shards <= 1 || k == FetchSessions || amount == 0 {
		return
	}
	l.unshared[k].Add(owner, amount)
	switch {
	case kinds[k].isStrict:
		l.share()
	case !l.isDue:
		l.isDue = true
		l.machine.After(shareDelay, func() {
			l.isDue = false
			l.share()
		})
	}
}

// change is an amount that a shard has counted.
type change struct {
	Kind   Kind
	Owner  string
	Amount int64
}

// sharedChanges is what the sending shard has counted since its last such message.
type sharedChanges struct{ Changes []change }

// share sends the changes to the other shards.
func (l *Ledger) share() {
	var m sharedChanges
	for k := range KindCount {
		for _, owner := range l.unshared[k].Owners() {
			m.Changes = append(m.Changes, change{k, owner, l.unshared[k].Of(owner)})
		}
		l.unshared[k] = Usage{}
	}
	for to := 1; to <= l.shards && len(m.Changes) > 0; to++ {
		if to != l.machine.Index {
			l.machine.Out.Send(to, m)
		}
	}
}

// Receive counts the changes.
func (m sharedChanges) Receive(l *Ledger, _ int) {
	for _, c := range m.Changes {
		l.usage[c.Kind].Add(c.Owner, c.Amount)
	}
}

// eachReported calls visit for the limits that this shard reports. The first shard reports those of the broker.
func (l *Ledger) eachReported(metadata *Usage, visit func(Rule, *Usage)) {
	for k := range KindCount {
		switch {
		case k != FetchSessions && l.machine.Index != 1:
		case k == Metadata:
			visit(l.rules[k], metadata)
		default:
			visit(l.rules[k], &l.usage[k])
		}
	}
}

// AddMetrics adds the sizes of the limits, their usage and the refusals. metadata is the usage in the image.
func (l *Ledger) AddMetrics(out *machine.Scrape, metadata *Usage) {
	l.eachReported(metadata, func(r Rule, u *Usage) {
		out.Add(metrics.LimitSize, r.Size, r.Kind.String())
		out.Add(metrics.LimitUsed, u.Total(), r.Kind.String())
		out.Add(metrics.LimitRefusals, 0, r.Kind.String())
	})
	l.Refusals.AddMetrics(out)
}

// AppendRows appends the rows for `odradek cluster top`. metadata is the usage in the image.
func (l *Ledger) AppendRows(dst []byte, metadata *Usage) []byte {
	l.eachReported(metadata, func(r Rule, u *Usage) { dst = r.AppendRows(dst, u) })
	return dst
}
