package replicas

import (
	"cmp"
	"slices"

	"odradek/node/access/limit"
	"odradek/node/meta"
	"odradek/node/record"
)

// A log remembers each idempotent producer until it expires, and clients can invent producer ids. So a leader charges
// each new producer to the client of its first batch. The log does not have that principal. Producers that a leader
// finds in it are charged to the principal that the ACLs allow to write the topic, or else to the topic's owner.

// producerBytes is an estimate of the memory for one producer in one log.
const producerBytes = 256

// producerCharges are the producers of a replica that are in the ledger. A closed log keeps them: any request opens it.
//
// Invariant: count is the sum of the counts in byOwner.
type producerCharges struct {
	count   int
	byOwner []producerCharge
}

type producerCharge struct {
	owner string
	count int
}

// checkNewProducer returns an error if a valid batch has a producer that the log does not know, and the client may not
// add another one.
func (s *Set) checkNewProducer(r *Replica, b record.Batch, c limit.Client) error {
	if s.Limits.IsAmple(limit.Producers, producerBytes) || !b.HasProducerID() || r.log.Producers().Has(b.ProducerID()) {
		return nil
	}
	return s.Limits.Check(limit.Producers, c, "Produce", producerBytes, 0)
}

// chargeAppend charges a client for the producer that its batch has added, if there is one. known is the number of
// producers before the append.
func (s *Set) chargeAppend(r *Replica, c limit.Client, known int) {
	if r.log.Producers().Len() > known {
		r.producers.add(s.Limits, c.Owner(), 1)
	}
}

// countProducers adapts the charges of a replica to its role, and to the producers of its log.
func (s *Set) countProducers(r *Replica) {
	p, count := &r.producers, r.producers.count
	switch {
	case !r.Leads() || meta.HasCoordinators(r.topic.name):
		count = 0
	case r.log != nil:
		count = r.log.Producers().Len()
	case count > 0 && (s.Now.Mono-r.lastUsed).Milliseconds() > s.shard.config.ProducerExpirationMs:
		count = 0
	}
	if count > p.count {
		im, name := s.shard.image, r.topic.name
		p.add(s.Limits, cmp.Or(im.ACLs().OnlyWriter(name), im.Owners().Of(meta.ResourceTopic, name)), count-p.count)
	}
	p.shrink(s.Limits, count)
}

// add charges an owner for more producers.
func (p *producerCharges) add(l *limit.Ledger, owner string, count int) {
	at := slices.IndexFunc(p.byOwner, func(c producerCharge) bool { return c.owner == owner })
	if at < 0 {
		at, p.byOwner = len(p.byOwner), append(p.byOwner, producerCharge{owner: owner})
	}
	p.byOwner[at].count += count
	p.count += count
	l.Add(limit.Producers, owner, int64(count)*producerBytes)
}

// shrink lowers the charges to a count. It is not known which owners had the removed producers, so each one keeps the
// same fraction.
func (p *producerCharges) shrink(l *limit.Ledger, count int) {
	if count >= p.count {
		return
	}
	left, before := count, p.count
	for i := range p.byOwner {
		c := &p.byOwner[i]
		kept := c.count * left / before
		left, before = left-kept, before-c.count
		l.Add(limit.Producers, c.owner, int64(kept-c.count)*producerBytes)
		c.count = kept
	}
	p.count = count
	p.byOwner = slices.DeleteFunc(p.byOwner, func(c producerCharge) bool { return c.count == 0 })
}
