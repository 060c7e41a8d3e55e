package txn

import (
	"errors"
	"fmt"
	"slices"

	"odradek/checker"
	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// Workload runs transactional producers and their readers, and checks the logs that they have written.
type Workload struct {
	env  *client.Env
	log  *logs.Workload
	txns *transactions
}

// New returns the workload of a run.
func New(e *client.Env, log *logs.Workload) *Workload {
	txns := &transactions{
		bySentData: map[checker.Value]*transaction{}, owners: map[kafka.ProducerSession]*txnProducer{},
		sources: map[checker.Value]txnSource{}, outputs: map[txnSource]int{},
		mixed: map[txnSource]bool{}, skipped: map[txnSource]bool{},
		timeout: e.Params.Transactions.Timeout, clockMoves: !e.OutvotesWrongClocks(),
	}
	tw := &Workload{e, log, txns}
	log.Checks.Committed = tw.checkVisible
	return tw
}

// Phases returns what the clients do in a run.
func (tw *Workload) Phases() client.Phases {
	txns := tw.txns
	return client.Phases{
		Setup: tw.createTopics, Start: tw.start, IsIdle: txns.isIdle, Pending: txns.pending, Resume: txns.resume,
		Finish: tw.read,
	}
}

// createTopics creates the topics for transactions.
func (tw *Workload) createTopics() error {
	k := tw.env.Params.Transactions
	if !k.TwoTopics {
		return tw.createTopic(workload.TxnTopic, k.Partitions)
	}
	if err := tw.createTopic(workload.TxnTopic, max(k.Partitions/2, 1)); err != nil {
		return err
	}
	return tw.createTopic(workload.SecondTxnTopic, (k.Partitions+1)/2)
}

func (tw *Workload) createTopic(name string, partitions int32) error {
	e := tw.env
	created := e.RunScript(client.SetupTimeout, func(s *client.Script) {
		all := e.CreateTopic(s, name, partitions)
		e.TxnTopics, e.TxnPartitions = append(e.TxnTopics, name), append(e.TxnPartitions, all...)
	})
	return client.ErrorUnless(created, "the topic for transactions could not be created")
}

// start starts the transactional producers, and the consumers that read what they write.
func (tw *Workload) start() {
	k := tw.env.Params.Transactions
	for i, x := range k.Producers {
		id := &transactionalID{name: fmt.Sprintf("txn-%d", i), processes: x.Processes}
		for j := range x.Processes {
			p := tw.newTxnProducer(x, id, fmt.Sprintf("%s-%d", id.name, j))
			tw.txns.producers = append(tw.txns.producers, p)
			p.start()
		}
	}
	if k.Plain != nil {
		tw.log.StartProducer("txn-plain", *k.Plain, tw.env.TxnPartitions)
	}
	tw.txns.lookups = &txnLookups{
		Env: tw.env, txns: tw.txns, client: tw.env.NewClient("txn-lookups"), results: map[kafka.Partition][]txnLookup{},
	}
	tw.txns.lookups.step()
	for i := range k.Readers {
		x := workload.DrawConsumer(tw.env.World.Rand)
		x.ReadCommitted = i == 0 || tw.env.World.Rand.IntN(2) == 0
		c := tw.log.NewConsumer(fmt.Sprintf("txn-reader-%d", i), x, tw.env.TxnPartitions)
		tw.txns.repeatMarkers(c, k.RepeatMarkerEvery)
		c.Start()
	}
}

// read reads the log to which the transactions wrote: first with read_committed, which waits
// until all transactions have ended, and then with all records and markers.
func (tw *Workload) read() error {
	const stuck = "a transaction did not end: read_committed consumers did not reach the end of all partitions"
	stable := tw.log.FinalConsumer("txn-end", tw.env.TxnPartitions, true)
	stable.OnRecord = tw.countOutput
	if !tw.log.ReadToEnd(stable) {
		return errors.New(stuck)
	}
	c := txnLogChecker{Env: tw.env, txns: tw.txns, open: map[txnLogKey][]*transaction{}}
	reader := tw.log.FinalConsumer("txn-log", tw.env.TxnPartitions, false)
	reader.OnBatch = c.addBatch
	return client.ErrorUnless(tw.log.ReadToEnd(reader), stuck)
}

// txnLogChecker compares the transactions in the logs with those of the clients:
//
//	a1 a2 b1 [commit a] b2 [abort b]      all records before a producer's marker belong to one transaction
//	a3       [commit a]                   and its markers in all partitions are of the same type
type txnLogChecker struct {
	*client.Env
	txns *transactions
	open map[txnLogKey][]*transaction // the transactions of the records since the last marker
}

type txnLogKey struct {
	at         kafka.Partition
	producerID int64
}

// addBatch checks the next batch of a partition.
func (c *txnLogChecker) addBatch(at kafka.Partition, b record.Batch, compressor *record.Compressor) {
	key := txnLogKey{at, b.ProducerID()}
	if t, _, isMarker := record.ReadMarkerBatch(b); isMarker {
		c.endTransaction(at, b.BaseOffset(), c.open[key], t == record.Commit)
		delete(c.open, key)
		return
	}
	for r, err := range wholebatch.Records(b, compressor, 0) {
		if err != nil {
			return
		}
		c.txns.lookups.check(at, r)
		if t := c.txns.bySentData[client.CheckerRecord(r, 0).Value]; t != nil && !slices.Contains(c.open[key], t) {
			c.open[key] = append(c.open[key], t)
		}
	}
}

// endTransaction checks the marker at an offset, with the transactions of the records that it ends.
func (c *txnLogChecker) endTransaction(at kafka.Partition, offset int64, all []*transaction, committed bool) {
	if len(all) == 0 || slices.ContainsFunc(all, func(t *transaction) bool { return t.mayMix }) {
		return
	}
	t := all[0]
	switch {
	case len(all) > 1:
		c.ReportError("the marker at offset %d of %s-%d ends records of the transactions %d and %d",
			offset, at.Topic, at.Index, t.number, all[1].number)
	case committed && !t.commitSent:
		c.ReportError("the marker at offset %d of %s-%d commits transaction %d, but its client did not",
			offset, at.Topic, at.Index, t.number)
	case !committed && t.committed:
		c.ReportError("the marker at offset %d of %s-%d aborts transaction %d, but its commit was acknowledged",
			offset, at.Topic, at.Index, t.number)
	case t.hasMarker && t.markerCommits != committed:
		c.ReportError("the marker at offset %d of %s-%d ends transaction %d with another result than in other "+
			"partitions", offset, at.Topic, at.Index, t.number)
	}
	t.hasMarker, t.markerCommits = true, committed
}

// countOutput counts a committed record that a transactional group has written.
func (tw *Workload) countOutput(_ kafka.Partition, x record.Record) {
	source, ok := tw.txns.sources[client.CheckerRecord(x, 0).Value]
	if !ok {
		return
	}
	tw.txns.outputs[source]++
	if tw.txns.outputs[source] == 2 && !tw.txns.mixed[source] {
		tw.env.ReportError("%s has processed offset %d of %s-%d twice",
			source.group, source.offset, source.at.Topic, source.at.Index)
	}
}
