package workload

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/record"
)

// The topics to which transactions write. Only some runs have the second one.
const (
	TxnTopic       = "txn"
	secondTxnTopic = "txn-second"
)

// IsTxnTopic reports whether the transactions of the history write to a topic.
func IsTxnTopic(name string) bool { return name == TxnTopic || name == secondTxnTopic }

// createTxnTopics creates the topics for transactions.
func (d *Driver) createTxnTopics() error {
	k := d.params.Transactions
	d.txns = &transactions{bySentData: map[checker.Value]*transaction{}, owners: map[txnSession]*txnProducer{}, timeout: k.Timeout,
		sources: map[checker.Value]txnSource{}, outputs: map[txnSource]int{}, mixed: map[txnSource]bool{}, skipped: map[txnSource]bool{},
		clockMoves: slices.ContainsFunc(d.plan, func(f faults.Fault) bool { return f.Kind == faults.Clock })}
	if !k.TwoTopics {
		return d.createTxnTopic(TxnTopic, k.Partitions)
	}
	if err := d.createTxnTopic(TxnTopic, max(k.Partitions/2, 1)); err != nil {
		return err
	}
	return d.createTxnTopic(secondTxnTopic, (k.Partitions+1)/2)
}

func (d *Driver) createTxnTopic(name string, partitions int32) error {
	d.createTopic(name, partitions, func(all []topicPartition) {
		d.txns.topics, d.txns.partitions = append(d.txns.topics, name), append(d.txns.partitions, all...)
	})
	created := d.w.RunUntil(setupTimeout, func() bool { return slices.Contains(d.txns.topics, name) })
	return errorUnless(created, "the topic for transactions could not be created")
}

// startTransactions starts the transactional producers, and the consumers that read what they write.
func (d *Driver) startTransactions() {
	k := d.params.Transactions
	for i, x := range k.Producers {
		id := &transactionalID{name: fmt.Sprintf("txn-%d", i), processes: x.Processes}
		for j := range x.Processes {
			p := d.newTxnProducer(x, id, fmt.Sprintf("%s-%d", id.name, j))
			d.txns.producers = append(d.txns.producers, p)
			p.start()
		}
	}
	if k.Plain != nil {
		d.startProducer("txn-plain", *k.Plain, d.txns.partitions)
	}
	d.txns.lookups = &txnLookups{Driver: d, client: d.newClient("txn-lookups"), results: map[topicPartition][]txnLookup{}}
	d.txns.lookups.step()
	for i := range k.Readers {
		x := drawConsumer(d.w.Rand)
		x.ReadCommitted = i == 0 || d.w.Rand.IntN(2) == 0
		c := d.newConsumer(fmt.Sprintf("txn-reader-%d", i), x, d.txns.partitions)
		c.repeatMarkers(k.RepeatMarkerEvery)
		c.start()
	}
}

// transactionsIdle reports whether all transactional producers have ended their last transaction.
func (d *Driver) transactionsIdle() bool {
	return !slices.ContainsFunc(d.txns.producers, func(p *txnProducer) bool { return !p.isIdle })
}

// pendingTransactions lists the transactional producers that have not stopped.
func (d *Driver) pendingTransactions() string {
	var all []string
	for _, p := range d.txns.producers {
		if !p.isIdle {
			all = append(all, fmt.Sprintf("%s (coordinator %d, producer %d, epoch %d) has not ended its transaction",
				p.client.name, p.node, p.producerID, p.epoch))
		}
	}
	return strings.Join(all, "; ")
}

func (d *Driver) resumeTransactions() {
	for _, p := range d.txns.producers {
		p.start()
	}
}

// readTransactions reads the log to which the transactions wrote: first with read_committed, which waits
// until all transactions have ended, and then with all records and markers.
func (d *Driver) readTransactions() error {
	const stuck = "a transaction did not end: read_committed consumers did not reach the end of all partitions"
	stable := d.finalConsumer("txn-end", d.txns.partitions, true)
	stable.onRecord = d.countOutput
	if !d.readToEnd(stable) {
		return errors.New(stuck)
	}
	c := txnLogChecker{Driver: d, open: map[txnLogKey][]*transaction{}}
	reader := d.finalConsumer("txn-log", d.txns.partitions, false)
	reader.onBatch = c.addBatch
	return errorUnless(d.readToEnd(reader), stuck)
}

// txnLogChecker compares the transactions in the logs with those of the clients:
//
//	a1 a2 b1 [commit a] b2 [abort b]      all records before a producer's marker belong to one transaction
//	a3       [commit a]                   and its markers in all partitions are of the same type
type txnLogChecker struct {
	*Driver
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
		c.reportError("the marker at offset %d of %s-%d ends records of the transactions %d and %d", offset, at.topic, at.index, t.number, all[1].number)
	case committed && !t.commitSent:
		c.reportError("the marker at offset %d of %s-%d commits transaction %d, but its client did not", offset, at.topic, at.index, t.number)
	case !committed && t.committed:
		c.reportError("the marker at offset %d of %s-%d aborts transaction %d, but its commit was acknowledged", offset, at.topic, at.index, t.number)
	case t.marked && t.markedCommitted != committed:
		c.reportError("the marker at offset %d of %s-%d ends transaction %d with another result than in other partitions", offset, at.topic, at.index, t.number)
	}
	t.marked, t.markedCommitted = true, committed
}

// countOutput counts a committed record that a transactional group has written.
func (d *Driver) countOutput(_ topicPartition, x record.Record) {
	source, ok := d.txns.sources[checkerRecord(x, 0).Value]
	if !ok {
		return
	}
	if d.txns.outputs[source]++; d.txns.outputs[source] == 2 && !d.txns.mixed[source] {
		d.reportError("%s has processed offset %d of %s-%d twice", source.group, source.offset, source.at.topic, source.at.index)
	}
}

// checkProcessed reports an error unless all transactional groups have processed a record.
func (d *Driver) checkProcessed(at topicPartition, x record.Record) {
	for _, g := range d.groups {
		if source := (txnSource{g.name, at, x.Offset}); g.params.Transactions != nil && d.txns.outputs[source] == 0 && !d.txns.mixed[source] && !d.txns.skipped[source] {
			d.reportError("%s has committed an offset beyond offset %d of %s-%d, but not the output for that record", g.name, x.Offset, at.topic, at.index)
		}
	}
}
