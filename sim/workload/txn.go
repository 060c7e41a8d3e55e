package workload

import (
	"errors"
	"fmt"
	"slices"

	"odradek/checker"
	"odradek/node/record"
)

// The topics to which transactions write. Only some runs have the second one.
const (
	TxnTopic       = "txn"
	secondTxnTopic = "txn-second"
)

// IsTxnTopic reports whether the transactions of the history write to a topic.
func IsTxnTopic(name string) bool { return name == TxnTopic || name == secondTxnTopic }

// txnWorkload runs transactional producers and their readers, and checks the logs that they have written.
type txnWorkload struct {
	env  *environment
	txns *transactions // shared with other workloads from the setup on
}

func txnPhases(e *environment) phases {
	txns := &transactions{
		bySentData: map[checker.Value]*transaction{}, owners: map[txnSession]*txnProducer{},
		sources: map[checker.Value]txnSource{}, outputs: map[txnSource]int{},
		mixed: map[txnSource]bool{}, skipped: map[txnSource]bool{},
		timeout: e.params.Transactions.Timeout, clockMoves: !e.hasExactClocks(),
	}
	tw := &txnWorkload{e, txns}
	return phases{
		setup: tw.createTopics, start: tw.start, isIdle: txns.isIdle, pending: txns.pending, resume: txns.resume,
		finish: tw.read,
	}
}

// createTopics creates the topics for transactions.
func (tw *txnWorkload) createTopics() error {
	k := tw.env.params.Transactions
	tw.env.txns = tw.txns
	if !k.TwoTopics {
		return tw.createTopic(TxnTopic, k.Partitions)
	}
	if err := tw.createTopic(TxnTopic, max(k.Partitions/2, 1)); err != nil {
		return err
	}
	return tw.createTopic(secondTxnTopic, (k.Partitions+1)/2)
}

func (tw *txnWorkload) createTopic(name string, partitions int32) error {
	tw.env.createTopic(name, partitions, func(all []topicPartition) {
		tw.txns.topics, tw.txns.partitions = append(tw.txns.topics, name), append(tw.txns.partitions, all...)
	})
	created := tw.env.w.RunUntil(setupTimeout, func() bool { return slices.Contains(tw.txns.topics, name) })
	return errorUnless(created, "the topic for transactions could not be created")
}

// start starts the transactional producers, and the consumers that read what they write.
func (tw *txnWorkload) start() {
	k := tw.env.params.Transactions
	for i, x := range k.Producers {
		id := &transactionalID{name: fmt.Sprintf("txn-%d", i), processes: x.Processes}
		for j := range x.Processes {
			p := tw.env.newTxnProducer(x, id, fmt.Sprintf("%s-%d", id.name, j))
			tw.txns.producers = append(tw.txns.producers, p)
			p.start()
		}
	}
	if k.Plain != nil {
		tw.env.startProducer("txn-plain", *k.Plain, tw.txns.partitions)
	}
	tw.txns.lookups = &txnLookups{
		environment: tw.env, client: tw.env.newClient("txn-lookups"), results: map[topicPartition][]txnLookup{},
	}
	tw.txns.lookups.step()
	for i := range k.Readers {
		x := drawConsumer(tw.env.w.Rand)
		x.ReadCommitted = i == 0 || tw.env.w.Rand.IntN(2) == 0
		c := tw.env.newConsumer(fmt.Sprintf("txn-reader-%d", i), x, tw.txns.partitions)
		c.repeatMarkers(k.RepeatMarkerEvery)
		c.start()
	}
}

// read reads the log to which the transactions wrote: first with read_committed, which waits
// until all transactions have ended, and then with all records and markers.
func (tw *txnWorkload) read() error {
	const stuck = "a transaction did not end: read_committed consumers did not reach the end of all partitions"
	stable := tw.env.finalConsumer("txn-end", tw.txns.partitions, true)
	stable.onRecord = tw.countOutput
	if !tw.env.readToEnd(stable) {
		return errors.New(stuck)
	}
	c := txnLogChecker{environment: tw.env, open: map[txnLogKey][]*transaction{}}
	reader := tw.env.finalConsumer("txn-log", tw.txns.partitions, false)
	reader.onBatch = c.addBatch
	return errorUnless(tw.env.readToEnd(reader), stuck)
}

// txnLogChecker compares the transactions in the logs with those of the clients:
//
//	a1 a2 b1 [commit a] b2 [abort b]      all records before a producer's marker belong to one transaction
//	a3       [commit a]                   and its markers in all partitions are of the same type
type txnLogChecker struct {
	*environment
	open map[txnLogKey][]*transaction // the transactions of the records since the last marker
}

type txnLogKey struct {
	at         topicPartition
	producerID int64
}

// addBatch checks the next batch of a partition.
func (c *txnLogChecker) addBatch(at topicPartition, b record.Batch, compressor *record.Compressor) {
	key := txnLogKey{at, b.ProducerID()}
	if t, _, isMarker := record.ReadMarkerBatch(b); isMarker {
		c.endTransaction(at, b.BaseOffset(), c.open[key], t == record.Commit)
		delete(c.open, key)
		return
	}
	for r, err := range record.Records(b, compressor, 0) {
		if err != nil {
			return
		}
		c.txns.lookups.check(at, r)
		if t := c.txns.bySentData[checkerRecord(r, 0).Value]; t != nil && !slices.Contains(c.open[key], t) {
			c.open[key] = append(c.open[key], t)
		}
	}
}

// endTransaction checks the marker at an offset, with the transactions of the records that it ends.
func (c *txnLogChecker) endTransaction(at topicPartition, offset int64, all []*transaction, committed bool) {
	if len(all) == 0 || slices.ContainsFunc(all, func(t *transaction) bool { return t.mayMix }) {
		return
	}
	t := all[0]
	switch {
	case len(all) > 1:
		c.reportError("the marker at offset %d of %s-%d ends records of the transactions %d and %d",
			offset, at.topic, at.index, t.number, all[1].number)
	case committed && !t.commitSent:
		c.reportError("the marker at offset %d of %s-%d commits transaction %d, but its client did not",
			offset, at.topic, at.index, t.number)
	case !committed && t.committed:
		c.reportError("the marker at offset %d of %s-%d aborts transaction %d, but its commit was acknowledged",
			offset, at.topic, at.index, t.number)
	case t.hasMarker && t.markerCommits != committed:
		c.reportError("the marker at offset %d of %s-%d ends transaction %d with another result than in other "+
			"partitions", offset, at.topic, at.index, t.number)
	}
	t.hasMarker, t.markerCommits = true, committed
}

// countOutput counts a committed record that a transactional group has written.
func (tw *txnWorkload) countOutput(_ topicPartition, x record.Record) {
	source, ok := tw.txns.sources[checkerRecord(x, 0).Value]
	if !ok {
		return
	}
	tw.txns.outputs[source]++
	if tw.txns.outputs[source] == 2 && !tw.txns.mixed[source] {
		tw.env.reportError("%s has processed offset %d of %s-%d twice",
			source.group, source.offset, source.at.topic, source.at.index)
	}
}
