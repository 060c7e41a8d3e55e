package workload

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// TxnParams are drawn for the transactions of a run. Without producers there are none.
type TxnParams struct {
	Producers       []TxnProducerParams `json:",omitempty"`
	Readers         int                 // consumers with read_committed
	Partitions      int32               // of the topic to which the transactions write
	StatePartitions int32               // transaction.state.log.num.partitions
	Timeout         time.Duration       // transaction.timeout.ms
	// of each producer id; near LastClientEpoch, the epochs are exhausted again and again
	FirstEpoch        int16
	RepeatMarkerEvery int // one marker in this many arrives a second time; 0: none

	TwoTopics    bool            `json:",omitzero"` // the partitions are those of two topics
	Plain        *ProducerParams `json:",omitzero"` // a producer that writes to them without transactions
	IDExpiration time.Duration   `json:",omitzero"` // transactional.id.expiration.ms; 0: the default
}

func (TxnParams) define() definition {
	return definition{
		help:     "transactions, also with the offsets of groups",
		conflict: onlyWithinGuarantees,
		draw:     drawTransactions,
		settings: transactionSettings,
		remove: func(k *Params) {
			for i := range k.Groups.Groups {
				k.Groups.Groups[i].Transactions = nil
			}
		},
		simplifications: txnSimplifications,
		reductions:      []Reduction{dropTxnProducer},
	}
}

// TxnProducerParams are drawn for each transactional id.
type TxnProducerParams struct {
	V1             bool // the client uses transaction.version 1 or 0
	Processes      int  // that use the transactional id at the same time
	Batches        int  // per transaction, at most
	Records        int  // per batch, at most
	Padding        int  // bytes per record, at most
	AbortEvery     int  // one transaction in this many is aborted; 0: none
	CrashEvery     int  // one transaction in this many is left open by a client that starts again; 0: none
	StallEvery     int  // one transaction in this many takes longer than its timeout; 0: none
	DelayEvery     int  // one Produce or EndTxn in this many arrives after the client's timeout; 0: none
	ReadEvery      int  // one transaction in this many reads the records of others; 0: none
	Interval       time.Duration
	RequestTimeout time.Duration
	Codec          record.Codec `json:",omitzero"`
}

// drawTransactions adds transactions to a quarter of the runs.
func drawTransactions(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "transactions")
	if rng.IntN(4) > 0 && !always {
		return
	}
	k.Transactions = TxnParams{
		Readers:         1 + rng.IntN(2),
		Partitions:      1 + rng.Int32N(4),
		StatePartitions: 1 + rng.Int32N(3),
		Timeout:         []time.Duration{300 * time.Millisecond, time.Second, 5 * time.Second}[rng.IntN(3)],
	}
	for range 1 + rng.IntN(3) {
		k.Transactions.Producers = append(k.Transactions.Producers, drawTxnProducer(rng))
	}
	k.ensureGroups(seed)
	if rng.IntN(4) > 0 {
		x := drawTxnProducer(rng)
		k.Groups.Groups[0].Transactions, k.Retention = &x, 0 // all output is needed at the end
	}
	k.Transactions.FirstEpoch = []int16{0, 0, LastClientEpoch - 2, LastClientEpoch - 7}[rng.IntN(4)]
	k.Transactions.RepeatMarkerEvery = []int{0, 5}[rng.IntN(2)]
	k.Transactions.drawVariety(rng)
}

// drawVariety draws the second topic, plain records, codecs, and the expiry of transactional ids.
func (k *TxnParams) drawVariety(rng *rand.Rand) {
	k.TwoTopics = rng.IntN(2) == 0
	if rng.IntN(2) == 0 {
		k.Plain = new(drawProducer(rng))
		k.Plain.Interval, k.Plain.Codec = k.Plain.Interval+50*time.Millisecond, record.None
	}
	for i := range k.Producers {
		k.Producers[i].Codec = world.OneOf(rng, record.None, record.None, record.Snappy, record.LZ4)
	}
	k.IDExpiration = world.OneOf(rng, 0, 300*time.Millisecond, 800*time.Millisecond)
}

// HasTransactionalGroup reports whether a group commits its offsets in transactions.
func (k Params) HasTransactionalGroup() bool {
	return slices.ContainsFunc(k.Groups.Groups, func(g GroupParams) bool { return g.Transactions != nil })
}

func drawTxnProducer(rng *rand.Rand) TxnProducerParams {
	return TxnProducerParams{
		V1:             rng.IntN(3) == 0,
		Processes:      []int{1, 1, 2}[rng.IntN(3)],
		Batches:        1 + rng.IntN(8),
		Records:        1 + rng.IntN(4),
		Padding:        []int{0, 20, 200}[rng.IntN(3)],
		AbortEvery:     []int{0, 2, 4}[rng.IntN(3)],
		CrashEvery:     []int{0, 0, 10}[rng.IntN(3)],
		StallEvery:     []int{0, 0, 20}[rng.IntN(3)],
		Interval:       time.Duration(1+rng.IntN(20)) * time.Millisecond,
		RequestTimeout: []time.Duration{150 * time.Millisecond, time.Second, 10 * time.Second}[rng.IntN(3)],
		DelayEvery:     []int{0, 15}[rng.IntN(2)],
		ReadEvery:      []int{0, 1, 3}[rng.IntN(3)],
	}
}

// HasTransactions reports whether clients use transactions.
func (k Params) HasTransactions() bool { return len(k.Transactions.Producers) > 0 }

// transactionSettings returns broker settings with short timeouts for transactions.
func transactionSettings(k Params, c cluster.Params) []config.Setting {
	all := []config.Setting{
		{Key: "transaction.state.log.num.partitions", Value: strconv.Itoa(int(k.Transactions.StatePartitions))},
		{Key: "transaction.state.log.replication.factor", Value: strconv.Itoa(int(c.Replicas))},
		{Key: "transaction.state.log.min.isr", Value: strconv.Itoa(max(c.MinISR, 1))},
		{Key: "transaction.abort.timed.out.transaction.cleanup.interval.ms", Value: "100"},
	}
	if limit := k.Transactions.IDExpiration; limit > 0 {
		all = append(all, cluster.Millis("transactional.id.expiration.ms", limit),
			cluster.Millis("transaction.remove.expired.transaction.cleanup.interval.ms", ExpiryCheckInterval))
	}
	return all
}

var txnProducerSimplifications = []func(*TxnProducerParams){
	func(k *TxnProducerParams) { k.V1 = false },
	func(k *TxnProducerParams) { k.Processes = 1 },
	func(k *TxnProducerParams) { k.Batches, k.Records, k.Padding = 1, 1, 0 },
	func(k *TxnProducerParams) { k.AbortEvery = 0 },
	func(k *TxnProducerParams) { k.CrashEvery = 0 },
	func(k *TxnProducerParams) { k.StallEvery = 0 },
}

func txnSimplifications(k Params) (all []func(*Params)) {
	all = append(all,
		func(k *Params) { k.Transactions.TwoTopics = false },
		func(k *Params) { k.Transactions.Plain = nil },
		func(k *Params) { k.Transactions.IDExpiration = 0 })
	for i := range k.Transactions.Producers {
		for _, set := range txnProducerSimplifications {
			all = append(all, func(k *Params) { set(&k.Transactions.Producers[i]) })
		}
	}
	return all
}

// dropTxnProducer removes one transactional id. The last one is removed with the workload.
func dropTxnProducer(k *Params, i int) bool {
	all := k.Transactions.Producers
	if i >= len(all) || len(all) == 1 {
		return false
	}
	k.Transactions.Producers = slices.Delete(all, i, i+1)
	return true
}

// The topics to which transactions write. Only some runs have the second one.
const (
	TxnTopic       = "txn"
	SecondTxnTopic = "txn-second"
)

// IsTxnTopic reports whether the transactions of the history write to a topic.
func IsTxnTopic(name string) bool { return name == TxnTopic || name == SecondTxnTopic }

// LastClientEpoch is the largest epoch that a producer may get. The next one is reserved for markers.
const LastClientEpoch = math.MaxInt16 - 1
