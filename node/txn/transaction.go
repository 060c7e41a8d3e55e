package txn

import (
	"cmp"
	"container/list"
	"maps"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// States of a transaction, as stored in __transaction_state. Dead and PrepareEpochFence are never
// stored.
const (
	stateEmpty          kmsg.TransactionState = 0
	stateOngoing        kmsg.TransactionState = 1
	statePrepareCommit  kmsg.TransactionState = 2
	statePrepareAbort   kmsg.TransactionState = 3
	stateCompleteCommit kmsg.TransactionState = 4
	stateCompleteAbort  kmsg.TransactionState = 5
)

const (
	noProducerID = -1
	noEpoch      = -1
	noTime       = -1

	// lastClientEpoch is the largest epoch that a client gets. The next one is reserved for
	// markers, so that each producer can be fenced.
	lastClientEpoch = math.MaxInt16 - 1

	// epochPerTransaction is the first transaction.version whose clients get a new epoch with each
	// EndTxn (KIP-890).
	epochPerTransaction = 2
)

// transaction is a transactional id with its producer and its latest transaction (Kafka's
// TransactionMetadata).
//
// Invariant: partitions is empty unless the transaction is ongoing or ending.
type transaction struct {
	id      string
	state   kmsg.TransactionState
	written kmsg.TransactionState // the state in the last record

	producer   coordinator.Producer // epoch -1: it is new
	previousID int64                // producer id before the last change; -1: none
	nextID     int64                // producer id after this transaction, if the epochs are exhausted; -1: the same

	requestedEpoch int16 // epoch with which the client requested the current one; -1: none. Not in the log

	timeout       int32 // ms
	clientVersion int16 // transaction.version of the client
	partitions    []partition
	started       int64 // when the first partition was added, in ms; -1: never
	updated       int64 // when the last record was written, in ms

	pendingMarkers map[partition]bool // partitions whose markers are not written yet
	addedProducers int                // markers that were the first batch of the producer in their log. Not in the log
	waiting        []heldRequest      // requests that wait for the markers
	element        *list.Element      // in Coordinator.byUpdate
}

// partition identifies a partition by its topic's name, as the log does.
type partition struct {
	topic string
	index int32
}

func (p partition) compare(q partition) int {
	return cmp.Or(cmp.Compare(p.topic, q.topic), cmp.Compare(p.index, q.index))
}

// isEnding reports whether markers are being written.
func (t *transaction) isEnding() bool {
	return t.state == statePrepareCommit || t.state == statePrepareAbort
}

// isExhausted reports whether the producer has used all epochs that a client may have.
func (t *transaction) isExhausted() bool { return t.producer.Epoch >= lastClientEpoch }

// hasAll reports whether all of these partitions are in the transaction.
func (t *transaction) hasAll(all []partition) bool {
	return !slices.ContainsFunc(all, func(p partition) bool { return !t.has(p) })
}

// has reports whether a partition is in the transaction.
func (t *transaction) has(p partition) bool {
	_, found := slices.BinarySearchFunc(t.partitions, p, partition.compare)
	return found
}

// write writes a changed transaction to the log. previous is its producer before the change.
func (c *Coordinator) write(t *transaction, previous coordinator.Producer) {
	t.assertTransition()
	t.previousID, t.updated = previous.ID, c.now.Wall
	r := t.record(c.config.RecordVersion)
	c.records = append(c.records, r)
	c.index(t)
	t.assertStored(r)
}

// index updates what the Coordinator knows about a transaction beside its id.
func (c *Coordinator) index(t *transaction) {
	t.written = t.state
	if t.element == nil {
		t.element = c.byUpdate.PushBack(t)
	} else {
		c.byUpdate.MoveToBack(t.element)
	}
	c.transactions[t.id], c.resized = t, append(c.resized, t.id)
	if t.isEnding() || t.state == stateOngoing {
		c.unfinished[t.id] = t
	} else {
		delete(c.unfinished, t.id)
	}
}

// forget removes a transactional id.
func (c *Coordinator) forget(t *transaction) {
	c.byUpdate.Remove(t.element)
	c.resized = append(c.resized, t.id)
	delete(c.transactions, t.id)
	delete(c.unfinished, t.id)
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
