package torture

import (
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
		opts := append(w.producerOptions(), kgo.TransactionalID(fmt.Sprint(w.topic, "-", i)),
			kgo.TransactionTimeout(transactionTimeout), kgo.RequestRetries(100), kgo.RetryTimeout(transactionTimeout))
		w.spawn(func(cl *kgo.Client) { w.transactUntilError(cl, i, ended) }, opts...)
	}
}

// transactUntilError runs transactions. After an error the client is replaced, as in an application that restarts:
// the next one fences it, and the coordinator ends its transaction.
func (w *workload) transactUntilError(cl *kgo.Client, producer int32, ended func(int32, int64, *Recorder)) {
	process := w.newProcess()
	for w.running.Err() == nil {
		op := checker.Op{
			Kind: checker.TxnOp, Process: process, TP: checker.TP{Partition: -1}, Invoke: w.history.now(),
			Txn: w.history.next(), Producer: checker.Unknown,
		}
		failure, err := w.transact(cl, op)
		w.history.complete(op, err, failure)
		if err != nil && err != errAborted {
			w.progress.fail(err)
			return
		}
		ended(producer, op.Invoke, w.history)
	}
}

// transact writes a few records, and commits them or, one time in four, aborts them. failure is the outcome if there
// is an error: a transaction whose commit was never requested has certainly failed.
func (w *workload) transact(cl *kgo.Client, txn checker.Op) (failure checker.Outcome, _ error) {
	if err := cl.BeginTransaction(); err != nil {
		return checker.Fail, err
	}
	for range 1 + rand.IntN(maxTransactionRecords) {
		r := w.rememberFields(w.newRecord(rand.Int32N(w.partitions)))
		op := checker.Op{Process: txn.Process, Invoke: w.history.now(), Txn: txn.Txn}
		err := cl.ProduceSync(w.connected, r).FirstErr()
		w.recordProduce(op, r, err)
		if err != nil {
			return checker.Fail, err
		}
		sleep(w.running, transactionalProducers*w.interval)
	}
	if rand.IntN(4) > 0 {
		return checker.Indeterminate, cl.EndTransaction(w.connected, kgo.TryCommit)
	}
	if err := cl.EndTransaction(w.connected, kgo.TryAbort); err != nil {
		return checker.Fail, err
	}
	return checker.Fail, errAborted
}
