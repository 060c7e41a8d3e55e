package torture

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/checker"
)

const (
	transactionalProducers = 3
	maxTransactionRecords  = 5
	transactionTimeout     = 30 * time.Second
)

var errAborted = errors.New("aborted on purpose")

func startTransactions(w *workload) {
	w.progress = newProgress(transactionalProducers)
	w.startTransactionalProducers(w.progress.succeed)
	w.startReaders()
}

// startTransactionalProducers starts producers that call ended after each transaction.
func (w *workload) startTransactionalProducers(ended func(producer int32, invoked int64, _ *Recorder)) {
	for i := range int32(transactionalProducers) {
		id := fmt.Sprint(w.topic, "-", i)
		opts := append(w.producerOptions(), kgo.TransactionalID(id),
			kgo.TransactionTimeout(transactionTimeout), kgo.RequestRetries(100), kgo.RetryTimeout(transactionTimeout))
		w.spawn(func(cl *kgo.Client) { (&transactionalProducer{w.newMember(cl), id, i}).run(ended) }, opts...)
	}
}

// transactionalProducer is a client with a transactional id. It commits offsets without joining the group.
type transactionalProducer struct {
	*member
	id    string
	index int32 // among the producers; also the partition whose offset it commits, if there is one
}

// run runs transactions. After an error the client is replaced, as in an application that restarts: the next one
// fences it, and the coordinator ends its transaction.
func (p *transactionalProducer) run(ended func(int32, int64, *Recorder)) {
	for p.running.Err() == nil {
		invoked := p.history.now()
		if err := p.transact(invoked); err != nil && err != errAborted {
			p.progress.fail(err)
			return
		}
		ended(p.index, invoked, p.history)
	}
}

// transact runs one transaction, and records its outcome for the records and for the offset. If only the committed
// offset shows the outcome, the checker then requires the same of the records.
func (p *transactionalProducer) transact(invoked int64) error {
	txn := checker.Op{
		Kind: checker.TxnOp, Process: p.process, TP: noPartition, Invoke: invoked,
		Txn: p.history.next(), Producer: checker.Unknown,
	}
	var commit *checker.Op
	err := p.write(txn.Txn)
	if err == nil && p.commitsOffsets && p.index < p.partitions {
		commit, err = p.addOffset(txn.Txn)
	}
	outcome := checker.Fail // its commit was never requested
	if err == nil {
		outcome, err = p.end()
	}
	txn.Return = p.history.now()
	if err != nil {
		txn.Reason = err.Error()
	}
	if commit != nil {
		shown := p.readOutcome(commit, err != nil && err != errAborted) // the next commit would hide a wrong offset
		if outcome == checker.Indeterminate {
			outcome, txn.Return = shown, p.history.now()
		}
		commit.Outcome, commit.Return, commit.Reason = outcome, txn.Return, txn.Reason
		p.history.Add(*commit)
	}
	txn.Outcome = outcome
	p.history.Add(txn)
	return err
}

// write begins a transaction, and writes a few records.
func (p *transactionalProducer) write(txn int64) error {
	if err := p.client.BeginTransaction(); err != nil {
		return err
	}
	for range 1 + rand.IntN(maxTransactionRecords) {
		r := p.rememberFields(p.newRecord(rand.Int32N(p.partitions)))
		op := checker.Op{Process: p.process, Invoke: p.history.now(), Txn: txn}
		err := p.client.ProduceSync(p.connected, r).FirstErr()
		p.recordProduce(op, r, err)
		if err != nil {
			return err
		}
		sleep(p.running, transactionalProducers*p.interval)
	}
	return nil
}

// end commits the transaction or, one time in four, aborts it.
func (p *transactionalProducer) end() (checker.Outcome, error) {
	if rand.IntN(4) == 0 {
		return checker.Fail, cmp.Or(p.client.EndTransaction(p.connected, kgo.TryAbort), errAborted)
	}
	if err := p.client.EndTransaction(p.connected, kgo.TryCommit); err != nil {
		return checker.Indeterminate, err
	}
	return checker.OK, nil
}
