package replicas

import (
	"maps"
	"math"
	"time"

	"odradek/node/access/limit"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage/producers"
)

const (
	// refusalLifetime is how long a batch that was in flight behind a refused one may take to arrive: the default of
	// request.timeout.ms.
	refusalLifetime = 30 * time.Second
	// maxRefusals bounds the refusals of a shard. They cost a client no disk space, so a tenant gets only a part.
	maxRefusals = 10_000
)

// refusedBatches keeps the order of an idempotent producer that a log does not know. Such a producer may begin with any
// sequence number (KIP-360), but no batch must be accepted in place of an earlier one that has failed, here or at
// another broker (KAFKA-15591). Clients retry their batches in order, so the earliest one shows in the retry:
//
//	the batch follows one that was refused here   -> refused
//	it was refused here, and is sent again        -> accepted: no earlier one is left
//	sequence 0, or its producer may have expired  -> accepted
//	otherwise                                     -> refused
//
// The refusals are not part of a log: it may not be open, or forget the producer between the two batches. Those of
// transactional batches are not kept, because their transaction cannot commit without them.
type refusedBatches struct {
	first   map[refusalKey]refusal // the earliest batch of each producer that has to be sent again
	usage   limit.Usage            // the number of refusals
	purgeAt time.Duration          // when add next removes the refusals that have expired
}

// refusalKey is an epoch of a producer in a partition.
type refusalKey struct {
	partition meta.PartitionKey
	producer  int64
	epoch     int16
}

// refusal is a batch that was refused.
type refusal struct {
	sequence  int32 // of its first record
	expiresAt time.Duration
	owner     string
}

func refusalKeyOf(partition meta.PartitionKey, b record.Batch) refusalKey {
	return refusalKey{partition, b.ProducerID(), b.ProducerEpoch()}
}

// precedes reports whether sequence number a comes before b. Sequence numbers wrap around after math.MaxInt32.
func precedes(a, b int32) bool { return a != b && (b-a)&math.MaxInt32 <= math.MaxInt32/2 }

// add records that a batch has failed with an error that its producer retries. The batch may be malformed.
func (all *refusedBatches) add(now time.Duration, partition meta.PartitionKey, b record.Batch, c limit.Client) {
	if len(b) < record.HeaderSize || b.Magic() != record.Magic || !b.HasProducerID() || b.IsTransactional() {
		return
	}
	if now >= all.purgeAt {
		all.purgeAt = now + refusalLifetime
		all.removeIf(func(_ refusalKey, x refusal) bool { return now >= x.expiresAt })
	}
	if limit.Allows(maxRefusals, &all.usage, c) && !all.isOvertakenBy(now, partition, b) {
		all.remove(partition, b)
		all.first[refusalKeyOf(partition, b)] = refusal{b.BaseSequence(), now + refusalLifetime, c.Owner()}
		all.usage.Add(c.Owner(), 1)
	}
}

// removeIf removes the refusals that satisfy a condition.
func (all *refusedBatches) removeIf(isObsolete func(refusalKey, refusal) bool) {
	maps.DeleteFunc(all.first, func(key refusalKey, x refusal) bool {
		if !isObsolete(key, x) {
			return false
		}
		all.usage.Add(x.owner, -1)
		return true
	})
}

// isOvertakenBy reports whether an earlier batch of the same producer has to be sent again.
func (all *refusedBatches) isOvertakenBy(now time.Duration, partition meta.PartitionKey, b record.Batch) bool {
	x, ok := all.first[refusalKeyOf(partition, b)]
	return ok && now < x.expiresAt && precedes(x.sequence, b.BaseSequence())
}

// mayOvertake reports whether a batch has to be refused, because an earlier one of its producer may be missing.
func (all *refusedBatches) mayOvertake(
	now time.Duration, partition meta.PartitionKey, b record.Batch, known *producers.State,
) bool {
	if !b.HasProducerID() || b.IsTransactional() || known.Has(b.ProducerID()) {
		return false
	}
	x, ok := all.first[refusalKeyOf(partition, b)]
	if ok && now < x.expiresAt && !precedes(b.BaseSequence(), x.sequence) {
		return b.BaseSequence() != x.sequence
	}
	return b.BaseSequence() != 0 && !known.MayHaveExpired(b.ProducerID())
}

// remove removes the refusal of a producer whose batch was appended.
func (all *refusedBatches) remove(partition meta.PartitionKey, b record.Batch) {
	key := refusalKeyOf(partition, b)
	if x, exists := all.first[key]; exists {
		all.usage.Add(x.owner, -1)
		delete(all.first, key)
	}
}

// removeObsolete removes the refusals that have expired, and those whose batch is in its log by now. Otherwise they
// would delay a producer that has sent the batch to another leader, and has then expired.
func (all *refusedBatches) removeObsolete(now time.Duration, replicas *replicaTable) {
	all.removeIf(func(key refusalKey, x refusal) bool {
		if r := replicas.byKey[key.partition]; r != nil && r.log != nil {
			last, ok := r.log.Producers().LastSequence(key.producer, key.epoch)
			if ok && !precedes(last, x.sequence) {
				return true
			}
		}
		return now >= x.expiresAt
	})
}
