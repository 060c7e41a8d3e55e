package torture

import (
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/checker"
)

// maxBufferedRecords limits the records that a producer sends at once after an outage.
const maxBufferedRecords = 200

func (w *workload) producerOptions() []kgo.Opt {
	opts := []kgo.Opt{
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0), kgo.UnknownTopicRetries(-1),
		kgo.MaxBufferedRecords(maxBufferedRecords),
		kgo.ProduceRequestTimeout(max(w.config.RequestTimeout/2, retryPause)),
	}
	if w.usesLeaderAck() {
		opts = append(opts, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
	}
	return opts
}

// startProducers starts producers that write to all partitions in turn, without waiting for acknowledgements. done
// gets each record with its invocation time and outcome.
func (w *workload) startProducers(n int, next func(int32) *kgo.Record, done func(*kgo.Record, int64, error)) {
	for range n {
		w.spawn(func(cl *kgo.Client) {
			process := w.newProcess()
			tick := time.NewTicker(time.Duration(n) * w.interval)
			defer tick.Stop()
			var pending sync.WaitGroup
			for partition := int32(0); w.running.Err() == nil; partition = (partition + 1) % w.partitions {
				invoked := w.history.now()
				pending.Add(1)
				cl.Produce(w.connected, w.rememberFields(next(partition)), func(r *kgo.Record, err error) {
					defer pending.Done()
					w.recordProduce(checker.Op{Process: process, Invoke: invoked}, r, err)
					done(r, invoked, err)
				})
				select {
				case <-tick.C:
				case <-w.running.Done():
				}
			}
			pending.Wait()
		}, w.producerOptions()...)
	}
}

// recordProduce completes op with the outcome of a record. Each record is an operation, because the client does not
// report its batches. After an error it may be in the log, because the client does not report its attempts either.
func (w *workload) recordProduce(op checker.Op, r *kgo.Record, err error) {
	op.Kind, op.TP, op.Flags, op.Acks = checker.ProduceOp, w.partition(r.Partition), checker.Resends, -1
	op.Records = []checker.Record{{Offset: checker.Unknown, Timestamp: checker.Unknown, Value: numberOf(r)}}
	op.Offset, op.Producer = checker.Unknown, checker.Unknown
	op.Sequence = -1 // the client does not report it
	if err != nil {
		w.progress.fail(err)
	} else {
		op.Offset, op.Producer, op.Epoch = max(r.Offset, checker.Unknown), r.ProducerID, r.ProducerEpoch
	}
	if w.usesLeaderAck() {
		op.Acks, op.Producer = 1, checker.Unknown
	}
	w.history.complete(op, err, checker.Indeterminate)
}

// countWrite counts an acknowledged record as progress.
func (w *workload) countWrite(r *kgo.Record, invoked int64, err error) {
	if err == nil {
		w.progress.succeed(r.Partition, invoked, w.history)
	}
}

// usesLeaderAck reports whether the producers of the workload send with acks=1.
func (w *workload) usesLeaderAck() bool { return w.config.LeaderAck && w.kind.name == logWorkload }
