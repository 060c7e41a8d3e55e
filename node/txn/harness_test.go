package txn_test

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/txn"
)

// tester is a *testing.T or a *rapid.T.
type tester interface {
	Helper()
	Fatalf(format string, args ...any)
}

// harness is a Coordinator with its log, and the partitions of a cluster. Messages are kept until the
// test delivers them.
type harness struct {
	t         tester
	c         *txn.Coordinator
	config    txn.Config
	now       env.Time
	epoch     int32
	log       []coordinator.Record
	messages  []coordinator.Message
	responses map[coordinator.Token]kmsg.Response
	lastToken coordinator.Token
	nextID    int64
	deleted   map[string]bool // topics that do not exist any more
	noIDs     bool            // no producer ids are left
}

// Topics have topicPartitions partitions; largeTopic has any number.
const (
	topicPartitions = 4
	largeTopic      = "large"
)

func newHarness(t tester) *harness {
	h := &harness{
		t:         t,
		now:       env.Time{Wall: 1_700_000_000_000},
		responses: map[coordinator.Token]kmsg.Response{},
		nextID:    1000,
		deleted:   map[string]bool{},
		config: txn.Config{
			Expiration:      7 * 24 * time.Hour,
			ExpirationCheck: time.Hour,
			RetryFor:        100 * time.Millisecond,
			RecordVersion:   1,
		},
	}
	h.restart()
	return h
}

func (h *harness) NextProducerID() (id int64, ok bool) {
	if h.noIDs {
		return 0, false
	}
	h.nextID++
	return h.nextID, true
}

func (h *harness) Partition(topic string, index int32) (coordinator.Partition, bool) {
	return coordinator.Partition{Topic: env.UUID{topic[0]}, Index: index},
		(index < topicPartitions || topic == largeTopic) && !h.deleted[topic]
}

func (h *harness) OffsetsPartition(string) (index int32, ok bool) { return 49, true }

const maxBatchBytes = 1 << 20

func (h *harness) MaxBatchBytes() int { return maxBatchBytes }

// restart replays the log into a new Coordinator. Messages and waiting requests are lost.
func (h *harness) restart() {
	h.epoch++
	h.c, h.messages = txn.New(&h.config, h, h.epoch), nil
	for _, r := range h.log {
		if err := h.c.Replay(r, coordinator.Origin{}); err != nil {
			h.t.Fatalf("replay: %v", err)
		}
	}
	h.step(h.c.Loaded)
}

// step runs a step and takes over its outcome.
func (h *harness) step(do func(env.Time, *coordinator.Outcome)) {
	var out coordinator.Outcome
	do(h.now, &out)
	for _, b := range out.Batches {
		if room := coordinator.NewRoom(maxBatchBytes); !room.Take(b.Records...) {
			h.t.Fatalf("a batch of %d records is too large or unreadable", len(b.Records))
		}
		h.log = append(h.log, b.Records...)
	}
	h.messages = append(h.messages, out.Messages...)
	for _, r := range out.Responses {
		if h.responses[r.To] != nil {
			h.t.Fatalf("a second response: %+v", r.Response)
		}
		h.responses[r.To] = r.Response
	}
}

// send sends a request and returns its response, or nil if it waits.
func (h *harness) send(req kmsg.Request) kmsg.Response {
	h.lastToken++
	token := h.lastToken
	h.step(func(now env.Time, out *coordinator.Outcome) {
		h.c.Handle(now, &coordinator.Request{Token: token, Body: req}, out)
	})
	return h.responses[token]
}

// advanceClock lets time pass and fires the timers that become due.
func (h *harness) advanceClock(d time.Duration) {
	until := h.now.Mono + d
	for {
		at, any := h.c.NextTimer()
		if !any || at > until {
			break
		}
		h.setTime(max(at, h.now.Mono))
		h.step(h.c.HandleTimer)
	}
	h.setTime(until)
}

func (h *harness) setTime(mono time.Duration) {
	h.now.Wall += (mono - h.now.Mono).Milliseconds()
	h.now.Mono = mono
}

// writeMarker delivers a marker, with the error code that its partition responds.
func (h *harness) writeMarker(i int, code int16) {
	m := h.messages[i]
	h.messages = slices.Delete(h.messages, i, i+1)
	req := m.Body.(*kmsg.WriteTxnMarkersRequest)
	resp := kmsg.NewPtrWriteTxnMarkersResponse()
	resp.Markers = []kmsg.WriteTxnMarkersResponseMarker{
		{ProducerID: req.Markers[0].ProducerID, Topics: []kmsg.WriteTxnMarkersResponseMarkerTopic{{
			Topic:      req.Markers[0].Topics[0].Topic,
			Partitions: []kmsg.WriteTxnMarkersResponseMarkerTopicPartition{{ErrorCode: code}},
		}}},
	}
	h.step(func(now env.Time, out *coordinator.Outcome) {
		h.c.HandleMessageResult(now, &coordinator.MessageResult{Message: m, Response: resp}, out)
	})
}

// writeMarkers delivers all markers.
func (h *harness) writeMarkers() {
	for len(h.messages) > 0 {
		h.writeMarker(0, 0)
	}
}

// result is an error code with the producer of a response.
type result struct {
	err error
	coordinator.Producer
}

func newResult(code int16, id int64, epoch int16) result {
	return result{kerr.ErrorForCode(code), coordinator.Producer{ID: id, Epoch: epoch}}
}

const timeout = 60_000 // ms

// init sends InitProducerId. given is the producer that the client has, or {-1, -1}.
func (h *harness) init(id string, given coordinator.Producer) result {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 5, &id, timeout
	req.ProducerID, req.ProducerEpoch = given.ID, given.Epoch
	resp := h.send(req).(*kmsg.InitProducerIDResponse)
	return newResult(resp.ErrorCode, resp.ProducerID, resp.ProducerEpoch)
}

// newProducer returns the producer of a client that has just started.
func (h *harness) newProducer(id string) coordinator.Producer {
	h.t.Helper()
	got := h.init(id, coordinator.Producer{ID: -1, Epoch: -1})
	if got.err != nil {
		h.t.Fatalf("InitProducerId: %v", got.err)
	}
	return got.Producer
}

// add adds partitions of a topic, as a broker does for clients of transaction.version 2. It returns
// false if there is no response yet.
func (h *harness) add(
	id string, p coordinator.Producer, verify bool, topic string, partitions ...int32,
) (err error, responded bool) {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version = 5
	req.Transactions = []kmsg.AddPartitionsToTxnRequestTransaction{
		{TransactionalID: id, ProducerID: p.ID, ProducerEpoch: p.Epoch, VerifyOnly: verify,
			Topics: []kmsg.AddPartitionsToTxnRequestTransactionTopic{{Topic: topic, Partitions: partitions}}},
	}
	resp, responded := h.send(req).(*kmsg.AddPartitionsToTxnResponse)
	if !responded {
		return nil, false
	}
	return kerr.ErrorForCode(resp.Transactions[0].Topics[0].Partitions[0].ErrorCode), true
}

// addOld adds partitions as clients of transaction.version 0 and 1 do.
func (h *harness) addOld(id string, p coordinator.Producer, topic string, partitions ...int32) []error {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch = 3, id, p.ID, p.Epoch
	req.Topics = []kmsg.AddPartitionsToTxnRequestTopic{{Topic: topic, Partitions: partitions}}
	var errs []error
	for _, x := range h.send(req).(*kmsg.AddPartitionsToTxnResponse).Topics[0].Partitions {
		errs = append(errs, kerr.ErrorForCode(x.ErrorCode))
	}
	return errs
}

// end sends EndTxn in a version: from 5 on the response has a producer.
func (h *harness) end(id string, p coordinator.Producer, commit bool, version int16) result {
	req := kmsg.NewPtrEndTxnRequest()
	req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = version, id, p.ID, p.Epoch, commit
	resp := h.send(req).(*kmsg.EndTxnResponse)
	return newResult(resp.ErrorCode, resp.ProducerID, resp.ProducerEpoch)
}

// state returns the state of a transactional id as DescribeTransactions shows it.
func (h *harness) state(id string) string {
	req := kmsg.NewPtrDescribeTransactionsRequest()
	req.TransactionalIDs = []string{id}
	x := h.send(req).(*kmsg.DescribeTransactionsResponse).TransactionStates[0]
	if x.ErrorCode != 0 {
		return kerr.ErrorForCode(x.ErrorCode).(*kerr.Error).Message
	}
	return x.State
}
