package sim

import (
	"fmt"
	"slices"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/record"
)

// TxnTopic is the topic to which transactions write. Only transactional clients use it.
const TxnTopic = "txn"

// createTxnTopic creates the topic for transactions. It returns false if that takes too long.
func (r *run) createTxnTopic() bool {
	if !r.params.hasTransactions() {
		return true
	}
	r.txns = &transactions{topic: TxnTopic, bySentData: map[checker.Value]*transaction{}, owners: map[txnSession]*txnProducer{}, timeout: r.params.Transactions.Timeout,
		sources: map[checker.Value]txnSource{}, outputs: map[txnSource]int{}, mixed: map[txnSource]bool{}, skipped: map[txnSource]bool{},
		clockMoves: slices.ContainsFunc(r.plan, func(f faults.Fault) bool { return f.Kind == faults.Clock })}
	r.createTopic(TxnTopic, r.params.Transactions.Partitions, func(all []topicPartition) { r.txns.partitions = all })
	return r.w.Run(r.w.now+setupTimeout, maxEvents, func() bool { return r.txns.partitions != nil })
}

// startTransactions starts the transactional producers, and the consumers that read what they write.
func (r *run) startTransactions() {
	if r.txns == nil {
		return
	}
	k := r.params.Transactions
	for i, x := range k.Producers {
		id := &transactionalID{name: fmt.Sprintf("txn-%d", i), processes: x.Processes}
		for j := range x.Processes {
			p := r.newTxnProducer(x, id, fmt.Sprintf("%s-%d", id.name, j))
			r.txns.producers = append(r.txns.producers, p)
			p.start()
		}
	}
	r.txns.lookups = &txnLookups{workload: r.workload, client: r.newClient("txn-lookups"), results: map[topicPartition][]txnLookup{}}
	r.txns.lookups.step()
	for i := range k.Readers {
		x := drawConsumer(r.w.Rand)
		x.ReadCommitted = i == 0 || r.w.Rand.IntN(2) == 0
		c := r.newConsumer(fmt.Sprintf("txn-reader-%d", i), x, r.txns.partitions)
		c.repeatMarkers(k.RepeatMarkerEvery)
		c.start()
	}
}

// transactionsIdle reports whether all transactional producers have ended their last transaction.
func (r *run) transactionsIdle() bool {
	return r.txns == nil || !slices.ContainsFunc(r.txns.producers, func(p *txnProducer) bool { return !p.isIdle })
}

// pendingTransactions lists the transactional producers that have not stopped.
func (r *run) pendingTransactions() string {
	text := ""
	if r.txns == nil {
		return text
	}
	for _, p := range r.txns.producers {
		if !p.isIdle {
			text += fmt.Sprintf("%s (coordinator %d, producer %d, epoch %d) has not ended its transaction; ", p.client.name, p.node, p.producerID, p.epoch)
		}
	}
	return text
}

// optionsText returns the options of the checker for the history.
func (r *run) optionsText(o checker.Options) string {
	if r.txns == nil {
		return o.String()
	}
	return o.String() + " markers=" + r.txns.topic
}

// readTransactions reads the log to which the transactions wrote: first with read_committed, which waits
// until all transactions have ended, and then with all records and markers. It returns false if a
// transaction does not end.
func (r *run) readTransactions() bool {
	if r.txns == nil {
		return true
	}
	stable := r.finalConsumer("txn-end", r.txns.partitions, true)
	stable.onRecord = r.countOutput
	if !r.readToEnd(stable) {
		return false
	}
	c := txnLogChecker{run: r, open: map[txnLogKey][]*transaction{}}
	reader := r.finalConsumer("txn-log", r.txns.partitions, false)
	reader.onBatch = c.addBatch
	return r.readToEnd(reader)
}

// txnLogChecker compares the transactions in the logs with those of the clients:
//
//	a1 a2 b1 [commit a] b2 [abort b]      all records before a producer's marker belong to one transaction
//	a3       [commit a]                   and its markers in all partitions are of the same type
type txnLogChecker struct {
	run  *run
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
		c.run.txns.lookups.check(at, r)
		if t := c.run.txns.bySentData[checkerRecord(r, 0).Value]; t != nil && !slices.Contains(c.open[key], t) {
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
		c.run.reportError("the marker at offset %d of %s-%d ends records of the transactions %d and %d", offset, at.topic, at.index, t.number, all[1].number)
	case committed && !t.commitSent:
		c.run.reportError("the marker at offset %d of %s-%d commits transaction %d, but its client did not", offset, at.topic, at.index, t.number)
	case !committed && t.committed:
		c.run.reportError("the marker at offset %d of %s-%d aborts transaction %d, but its commit was acknowledged", offset, at.topic, at.index, t.number)
	case t.marked && t.markedCommitted != committed:
		c.run.reportError("the marker at offset %d of %s-%d ends transaction %d with another result than in other partitions", offset, at.topic, at.index, t.number)
	}
	t.marked, t.markedCommitted = true, committed
}

// countOutput counts a committed record that a transactional group has written.
func (r *run) countOutput(_ topicPartition, x record.Record) {
	source, ok := r.txns.sources[checkerRecord(x, 0).Value]
	if !ok {
		return
	}
	if r.txns.outputs[source]++; r.txns.outputs[source] == 2 && !r.txns.mixed[source] {
		r.reportError("%s has processed offset %d of %s-%d twice", source.group, source.offset, source.at.topic, source.at.index)
	}
}

// checkProcessed reports an error unless all transactional groups have processed a record.
func (r *run) checkProcessed(at topicPartition, x record.Record) {
	for _, g := range r.groups {
		if source := (txnSource{g.name, at, x.Offset}); g.params.Transactions != nil && r.txns.outputs[source] == 0 && !r.txns.mixed[source] && !r.txns.skipped[source] {
			r.reportError("%s has committed an offset beyond offset %d of %s-%d, but not the output for that record", g.name, x.Offset, at.topic, at.index)
		}
	}
}

// finalConsumer returns a consumer that reads partitions from their start to their end.
func (r *run) finalConsumer(name string, parts []topicPartition, committed bool) *consumer {
	c := r.newConsumer(name, consumerParams{Version: 12, MaxBytes: 1 << 20, MaxPartitionBytes: 1 << 16, Interval: time.Millisecond, MaxWait: time.Millisecond, ReadCommitted: committed}, parts)
	c.stopsAtEnd = true
	return c
}

// readToEnd runs consumers until they have reached the end of all their partitions. It returns false if that
// takes too long.
func (r *run) readToEnd(all ...*consumer) bool {
	left := len(all)
	for _, c := range all {
		ended := false
		c.done = func() { // each fetcher of a consumer calls it
			if !ended {
				ended = true
				left--
			}
		}
		for _, p := range c.cursors {
			c.findRange(p)
		}
		c.start()
	}
	return r.w.Run(r.w.now+phaseTimeout, maxEvents, func() bool { return left == 0 })
}
