package maelstrom

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
)

// listStore implements the workload txn-list-append with Kafka's transactions. Each list is a topic with one
// partition. Appends of a transaction take effect together or not at all. A read returns a committed prefix of
// the list, and so not the appends of its own transaction.
type listStore struct {
	*topicClient
	producers    chan *listProducer // that are not in use
	transactions atomic.Int64
}

// listProducer is a transactional id. After an error its next client aborts the open transaction.
type listProducer struct {
	id     string
	client *kgo.Client // nil: none
}

const (
	listProducers = 4  // of each node
	abortEvery    = 10 // one transaction in this many is aborted, so that the lists have aborted records
)

// microOp is ["append", key, element] or ["r", key, list].
type microOp [3]json.RawMessage

func (op microOp) isRead() bool  { return string(op[0]) == `"r"` }
func (op microOp) topic() string { return "list." + topicForKey(string(op[1])) }

func newListStore(t *topicClient, node string) *listStore {
	s := &listStore{topicClient: t, producers: make(chan *listProducer, listProducers)}
	for i := range listProducers {
		s.producers <- &listProducer{id: fmt.Sprintf("%s-%d", node, i)}
	}
	return s
}

// transact handles a request of type txn.
func (s *listStore) transact(ctx context.Context, body json.RawMessage) (any, error) {
	var b struct {
		Txn []microOp `json:"txn"`
	}
	if err := decodeBody(body, &b); err != nil {
		return nil, err
	}
	for _, op := range b.Txn {
		if op[2] == nil || (!op.isRead() && string(op[0]) != `"append"`) {
			return nil, newError(MalformedRequest, `an operation must be ["r", key, null] or ["append", key, element]`)
		}
	}
	select {
	case p := <-s.producers:
		defer func() { s.producers <- p }()
		return &b, s.runWith(ctx, p, b.Txn)
	case <-ctx.Done():
		return nil, newError(TemporarilyUnavailable, "all producers are in use")
	}
}

// runWith runs a transaction. The error is definite unless the commit was requested.
func (s *listStore) runWith(ctx context.Context, p *listProducer, ops []microOp) error {
	if err := s.connect(p); err != nil {
		return newError(TemporarilyUnavailable, "%v", err)
	}
	keepOpen := context.AfterFunc(ctx, p.client.Close) // nothing else ends the retries of a batch
	err := s.execute(ctx, p.client, ops)
	commit := err == nil && s.transactions.Add(1)%abortEvery != 0
	if err == nil {
		err = p.client.EndTransaction(ctx, kgo.TransactionEndTry(commit))
	}
	if !keepOpen() {
		p.client = nil
	} else if err != nil {
		p.close()
	}
	switch {
	case err != nil && commit:
		return newError(Timeout, "the result of the commit is unknown: %v", err)
	case err != nil:
		return newError(Abort, "%v", err)
	case !commit:
		return newError(Abort, "one transaction in %d is aborted", abortEvery)
	}
	return nil
}

// connect gives a producer a client, unless it has one.
func (s *listStore) connect(p *listProducer) (err error) {
	if p.client == nil {
		p.client, err = kgo.NewClient(kgo.SeedBrokers(s.localBroker), kgo.TransactionalID(p.id),
			kgo.TransactionTimeout(requestTimeout),
			kgo.ProducerLinger(0), kgo.MetadataMinAge(retryBackoff), kgo.DisableClientMetrics(),
			kgo.Dialer(func(ctx context.Context, _, addr string) (net.Conn, error) { return s.net.Dial(ctx, addr) }))
	}
	return err
}

// execute begins a transaction, and carries out its operations. Reads get their results.
func (s *listStore) execute(ctx context.Context, cl *kgo.Client, ops []microOp) error {
	err := cl.BeginTransaction()
	for i := 0; i < len(ops) && err == nil; i++ {
		if op := &ops[i]; op.isRead() {
			op[2], err = s.readList(ctx, op.topic())
		} else {
			err = s.appendElement(ctx, cl, op.topic(), op[2])
		}
	}
	return err
}

func (s *listStore) appendElement(ctx context.Context, cl *kgo.Client, topic string, element []byte) error {
	err := retry(ctx, func(ctx context.Context) (bool, error) {
		_, err := s.leaderOrCreate(ctx, topic)
		return err == nil, err
	})
	if err != nil {
		return err
	}
	return cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: element}).FirstErr()
}

// readList returns the committed elements in the first fetchMaxBytes of a list.
func (s *listStore) readList(ctx context.Context, topic string) (json.RawMessage, error) {
	records, err := s.fetch(ctx, topic, 0)
	if err != nil {
		return nil, err
	}
	var list []json.RawMessage
	for _, r := range records {
		list = append(list, r.Value)
	}
	return json.Marshal(list)
}

// closeProducers waits for the running transactions, and closes all clients.
func (s *listStore) closeProducers() {
	for range listProducers {
		(<-s.producers).close()
	}
}

func (p *listProducer) close() {
	if p.client != nil {
		p.client.Close()
		p.client = nil
	}
}
