package bench

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// ProduceFranz produces records with franz-go, with one client per connection. The client forms
// the batches, and the result counts them as requests. Latency counts from when a record was due
// until it was acknowledged.
func ProduceFranz(ctx context.Context, l *Load, dial NewClient) (*Result, error) {
	return l.produceFranz(ctx, "produce franz", dial)
}

func (l *Load) produceFranz(ctx context.Context, name string, dial NewClient) (*Result, error) {
	start := l.measurementStart()
	ctx, cancel := l.withDeadline(ctx, start)
	defer cancel()
	meters := make([]*meter, l.Connections)
	err := parallel(ctx, l.Connections, func(ctx context.Context, i int) error {
		meters[i] = &meter{start: start}
		f := &franzProducer{load: l, meter: meters[i], pacer: l.newPacer(time.Now(), start, i, l.Connections)}
		f.counter.start = start
		return f.run(ctx, dial)
	})
	return mergeMeters(name, time.Since(start), meters), err
}

// franzProducer produces with one franz-go client.
type franzProducer struct {
	load      *Load
	meter     *meter // used only by promises, which run one at a time
	counter   batchCounter
	pacer     *pacer
	sentBytes int64 // total size of the values
}

func (f *franzProducer) run(ctx context.Context, dial NewClient) error {
	cl, err := dial(ctx, f.options()...)
	if err != nil {
		return err
	}
	defer cl.Close()
	value := compressibleText(f.load.RecordSize)
	for f.load.Bytes == 0 || f.sentBytes < f.load.Bytes/int64(f.load.Connections) {
		due, ok := f.pacer.wait(ctx)
		if !ok {
			break
		}
		f.send(ctx, cl, due, value)
	}
	err = cl.Flush(context.WithoutCancel(ctx))
	f.counter.copyTo(f.meter)
	f.meter.countMissed(f.pacer.countMissed(ctx))
	return err
}

// send passes a record to the client. It blocks while the client's buffer is full.
func (f *franzProducer) send(ctx context.Context, cl *kgo.Client, due time.Time, value []byte) {
	f.sentBytes += int64(len(value))
	own := append([]byte(nil), value...)
	putTimestamp(own, due)
	r := &kgo.Record{Topic: f.load.Topic.Name, Value: own}
	cl.Produce(context.WithoutCancel(ctx), r, func(_ *kgo.Record, err error) {
		if err != nil {
			f.meter.countError(due, err)
			return
		}
		f.meter.countRecord(due, time.Now())
	})
}

func (f *franzProducer) options() []kgo.Opt {
	acks := map[int16]kgo.Acks{-1: kgo.AllISRAcks(), 1: kgo.LeaderAck(), 0: kgo.NoAck()}[f.load.Acks]
	opts := []kgo.Opt{
		kgo.WithHooks(&f.counter),
		kgo.RequiredAcks(acks),
		kgo.ProducerBatchCompression(franzCodec(f.load.Codec)),
		kgo.RecordDeliveryTimeout(f.load.Timeout),
	}
	if size := f.load.BatchSize; size > 0 {
		opts = append(opts, kgo.ProducerBatchMaxBytes(int32(size)),
			kgo.MaxBufferedBytes(size*(f.load.InFlight+1)*len(f.load.Topic.Leaders)))
	}
	if f.load.Acks != -1 {
		opts = append(opts, kgo.DisableIdempotentWrite(), kgo.MaxProduceRequestsInflightPerBroker(f.load.InFlight))
	}
	if f.load.Rate > 0 {
		opts = append(opts, kgo.ProducerLinger(0))
	}
	return opts
}
