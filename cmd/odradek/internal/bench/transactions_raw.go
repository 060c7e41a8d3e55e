package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
)

// The first versions in which a produce adds its partition to the transaction, and each transaction has
// a new epoch (KIP-890). Brokers support them since Kafka 4.0.
const (
	transactionalProduceVersion = 12
	endTxnVersion               = 5
)

// concurrentBackoff is the pause after CONCURRENT_TRANSACTIONS, as in the Java client and in franz-go.
const concurrentBackoff = 20 * time.Millisecond

// rawTransactor commits transactions over plain connections.
type rawTransactor struct {
	*requestBuilder
	size        TransactionSize
	id          string
	coordinator string           // its address
	conns       map[string]*conn // by address
	sequences   []int32          // the next one for each partition
	batches     []record.Batch   // of one transaction; they are built once
	frame       []byte           // of the last request
}

// newRawTransactor finds the coordinator and gets a producer id with a client, which it then closes.
func newRawTransactor(
	ctx context.Context, l *Load, size TransactionSize, id string, cl *kgo.Client,
) (transactor, error) {
	defer cl.Close()
	t := &rawTransactor{
		requestBuilder: newRequestBuilder(l),
		size:           size,
		id:             id,
		conns:          map[string]*conn{},
		sequences:      make([]int32, len(l.Topic.Leaders)),
	}
	var err error
	t.builder.Transactional = true
	t.builder.ProducerID, t.builder.ProducerEpoch, err = cl.ProducerID(ctx)
	if err != nil {
		return nil, err
	}
	if err := t.buildBatches(); err != nil {
		return nil, err
	}
	found := kadm.NewClient(cl).FindTxnCoordinators(ctx, id)[id]
	t.coordinator = net.JoinHostPort(found.Host, strconv.Itoa(int(found.Port)))
	return t, found.Err
}

func (t *rawTransactor) close() {
	for _, c := range t.conns {
		c.Close()
	}
}

func (t *rawTransactor) commit(ctx context.Context, turn int) (records int, err error) {
	clear(t.sequences)
	for start := time.Now(); records == 0 || time.Since(start) < t.size.Interval; records += t.size.Records {
		if _, err := t.exchange(ctx, t.produceRequests(turn+records)); err != nil {
			return 0, fmt.Errorf("produce in a transaction (before Kafka 4.0, use --client franz): %w", err)
		}
	}
	end := kmsg.NewPtrEndTxnRequest()
	end.Version, end.TransactionalID, end.Commit = endTxnVersion, t.id, true
	end.ProducerID, end.ProducerEpoch = t.builder.ProducerID, t.builder.ProducerEpoch
	resp, err := t.exchange(ctx, map[string]kmsg.Request{t.coordinator: end})
	if err != nil {
		return 0, fmt.Errorf("commit a transaction: %w", err)
	}
	next := resp.(*kmsg.EndTxnResponse)
	t.builder.ProducerID, t.builder.ProducerEpoch = next.ProducerID, next.ProducerEpoch
	return records, nil
}

// buildBatches divides the records of a transaction into a batch for each partition.
func (t *rawTransactor) buildBatches() error {
	partitions, now := len(t.sequences), time.Now().UnixMilli()
	for i := range min(t.size.Records, partitions) {
		t.builder.Reset()
		for range (t.size.Records - i + partitions - 1) / partitions {
			t.builder.Append(record.Record{Timestamp: now, Value: t.value})
		}
		batch, err := t.builder.Build()
		if err != nil {
			return err
		}
		t.batches = append(t.batches, slices.Clone(batch))
	}
	return nil
}

// produceRequests returns a request for each leader. The batches go to the partitions in turn.
func (t *rawTransactor) produceRequests(turn int) map[string]kmsg.Request {
	requests := map[string]kmsg.Request{}
	for i, batch := range t.batches {
		partition := int32((turn + i) % len(t.sequences))
		batch.SetProducer(t.builder.ProducerID, t.builder.ProducerEpoch, t.sequences[partition])
		t.sequences[partition] += batch.Count()
		leader := t.load.Topic.Leaders[partition]
		if req, ok := requests[leader].(*kmsg.ProduceRequest); ok {
			topic := &req.Topics[0]
			topic.Partitions = append(topic.Partitions,
				kmsg.ProduceRequestTopicPartition{Partition: partition, Records: batch})
			continue
		}
		req := t.produceRequest(partition, batch)
		req.Version, req.TransactionID, req.Acks = transactionalProduceVersion, &t.id, -1
		requests[leader] = req
	}
	return requests
}

// exchange sends requests to their addresses, and returns one of the responses. It repeats those that
// arrived before the previous transaction had ended.
func (t *rawTransactor) exchange(
	ctx context.Context, requests map[string]kmsg.Request,
) (resp kmsg.Response, err error) {
	for start := time.Now(); ; time.Sleep(concurrentBackoff) {
		for addr, req := range requests {
			if err := t.send(ctx, addr, req); err != nil {
				return nil, err
			}
		}
		for addr, req := range requests {
			resp, err = t.conns[addr].readResponse(0, req)
			if err == nil {
				err = firstError(resp)
			}
			if err == nil {
				delete(requests, addr)
			} else if !errors.Is(err, kerr.ConcurrentTransactions) || time.Since(start) > t.load.Timeout {
				return nil, err
			}
		}
		if len(requests) == 0 {
			return resp, nil
		}
	}
}

func (t *rawTransactor) send(ctx context.Context, addr string, req kmsg.Request) error {
	if t.conns[addr] == nil {
		c, err := dial(ctx, addr, t.load)
		if err != nil {
			return err
		}
		t.conns[addr] = c
	}
	t.frame = wire.AppendRequest(t.frame[:0], 0, clientID, req)
	_, err := t.conns[addr].Write(t.frame)
	return err
}

// firstError returns the error in a response to Produce or EndTxn.
func firstError(resp kmsg.Response) error {
	if end, ok := resp.(*kmsg.EndTxnResponse); ok {
		return kerr.ErrorForCode(end.ErrorCode)
	}
	code := int16(0)
	for _, topic := range resp.(*kmsg.ProduceResponse).Topics {
		for _, p := range topic.Partitions {
			code = cmp.Or(code, p.ErrorCode)
		}
	}
	return kerr.ErrorForCode(code)
}
