package coordinator

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// api says how requests of an API are combined. Requests of other APIs are sent one by one, and the
// error codes in their responses are not checked.
type api struct {
	combine   func(reqs []kmsg.Request) (kmsg.Request, splitFunc) // returns one request for several; may be nil
	errorCode func(resp kmsg.Response) int16                      // returns the first error code in a response, or 0
}

// splitFunc returns the part of a combined response that belongs to request i, or nil if it is missing.
//
// The part is found by its position: nodes respond in the order of the request. Names would be ambiguous,
// because responses have no epochs, and a delayed request may be combined with its successor.
type splitFunc func(resp kmsg.Response, i int) kmsg.Response

// apis are the APIs whose errors are checked. Each of these requests has one marker, one topic of one transaction,
// or one share partition.
var apis = map[int16]api{
	kmsg.WriteTxnMarkers.Int16():    {combineMarkers, markersErrorCode},
	kmsg.AddPartitionsToTxn.Int16(): {combineTransactions, transactionsErrorCode},

	kmsg.InitializeShareGroupState.Int16():  {errorCode: wire.ErrorCode},
	kmsg.ReadShareGroupState.Int16():        {errorCode: wire.ErrorCode},
	kmsg.WriteShareGroupState.Int16():       {errorCode: wire.ErrorCode},
	kmsg.DeleteShareGroupState.Int16():      {errorCode: wire.ErrorCode},
	kmsg.ReadShareGroupStateSummary.Int16(): {errorCode: wire.ErrorCode},
}

// maxCombinedSize ends a combined request. It is far below what another node accepts, so the parts of one client
// cannot make the request fail for the others.
const maxCombinedSize = 512 << 10

// combinedSize returns an upper bound for the bytes that a request adds to a combined one, encoded or decoded.
func combinedSize(req kmsg.Request) int {
	const withoutID = 512 // includes the name of the topic
	if add, ok := req.(*kmsg.AddPartitionsToTxnRequest); ok && len(add.Transactions) > 0 {
		return withoutID + len(add.Transactions[0].TransactionalID)
	}
	return withoutID
}

// Versions of the requests that brokers send.
const (
	markersVersion       = 2
	addPartitionsVersion = 5
)

// NewMarkerRequest returns the request that writes a marker to one partition. It takes one allocation.
func NewMarkerRequest(topic string, index int32, m kmsg.WriteTxnMarkersRequestMarker) *kmsg.WriteTxnMarkersRequest {
	x := new(struct {
		req        kmsg.WriteTxnMarkersRequest
		markers    [1]kmsg.WriteTxnMarkersRequestMarker
		topics     [1]kmsg.WriteTxnMarkersRequestMarkerTopic
		partitions [1]int32
	})
	x.partitions[0] = index
	x.topics[0].Topic, x.topics[0].Partitions = topic, x.partitions[:]
	m.Topics = x.topics[:]
	x.markers[0] = m
	x.req.Version, x.req.Markers = markersVersion, x.markers[:]
	return &x.req
}

// NewAddPartitionRequest returns the request that adds one partition to a transaction, or verifies it. It
// takes one allocation.
func NewAddPartitionRequest(
	topic string, index int32, t kmsg.AddPartitionsToTxnRequestTransaction,
) *kmsg.AddPartitionsToTxnRequest {
	x := new(struct {
		req          kmsg.AddPartitionsToTxnRequest
		transactions [1]kmsg.AddPartitionsToTxnRequestTransaction
		topics       [1]kmsg.AddPartitionsToTxnRequestTransactionTopic
		partitions   [1]int32
	})
	x.partitions[0] = index
	x.topics[0].Topic, x.topics[0].Partitions = topic, x.partitions[:]
	t.Topics = x.topics[:]
	x.transactions[0] = t
	x.req.Version, x.req.Transactions = addPartitionsVersion, x.transactions[:]
	return &x.req
}

// combineMarkers combines WriteTxnMarkers requests.
func combineMarkers(reqs []kmsg.Request) (kmsg.Request, splitFunc) {
	all := *reqs[0].(*kmsg.WriteTxnMarkersRequest)
	all.Markers = make([]kmsg.WriteTxnMarkersRequestMarker, len(reqs))
	for i, r := range reqs {
		all.Markers[i] = r.(*kmsg.WriteTxnMarkersRequest).Markers[0]
	}
	parts := make([]kmsg.WriteTxnMarkersResponse, len(reqs))
	return &all, func(resp kmsg.Response, i int) kmsg.Response {
		whole := resp.(*kmsg.WriteTxnMarkersResponse)
		if len(whole.Markers) != len(reqs) {
			return nil
		}
		parts[i] = *whole
		parts[i].Markers = whole.Markers[i : i+1]
		return &parts[i]
	}
}

// transactionKey is equal for requests whose partitions can be added together.
type transactionKey struct {
	id         string
	producer   Producer
	verifyOnly bool
}

// topicPosition is the place of a topic in a combined AddPartitionsToTxn request, and in its response.
type topicPosition struct{ transaction, topic int }

// combineTransactions combines AddPartitionsToTxn requests. Partitions that are added to the same
// transaction are added together, with one record.
func combineTransactions(reqs []kmsg.Request) (kmsg.Request, splitFunc) {
	all := *reqs[0].(*kmsg.AddPartitionsToTxnRequest)
	all.Transactions = nil
	rows, positions := map[transactionKey]int{}, make([]topicPosition, len(reqs))
	for i, r := range reqs {
		x := r.(*kmsg.AddPartitionsToTxnRequest).Transactions[0]
		key := transactionKey{x.TransactionalID, Producer{x.ProducerID, x.ProducerEpoch}, x.VerifyOnly}
		topic := x.Topics[0]
		row, known := rows[key]
		if !known {
			row, x.Topics = len(all.Transactions), nil
			rows[key], all.Transactions = row, append(all.Transactions, x)
		}
		positions[i] = topicPosition{row, len(all.Transactions[row].Topics)}
		all.Transactions[row].Topics = append(all.Transactions[row].Topics, topic)
	}
	return &all, func(resp kmsg.Response, i int) kmsg.Response { return positions[i].partOf(resp) }
}

// partOf returns a response with only the topic at this position, or nil if there is none.
func (at topicPosition) partOf(resp kmsg.Response) kmsg.Response {
	part := *resp.(*kmsg.AddPartitionsToTxnResponse)
	if part.ErrorCode != 0 { // of the whole request
		return resp
	}
	if at.transaction >= len(part.Transactions) || at.topic >= len(part.Transactions[at.transaction].Topics) {
		return nil
	}
	row := part.Transactions[at.transaction]
	row.Topics = row.Topics[at.topic : at.topic+1]
	part.Transactions = []kmsg.AddPartitionsToTxnResponseTransaction{row}
	return &part
}

// transactionsErrorCode returns the first error code in a response, or 0.
func transactionsErrorCode(resp kmsg.Response) int16 {
	all := resp.(*kmsg.AddPartitionsToTxnResponse)
	for _, x := range all.Transactions {
		for _, t := range x.Topics {
			for _, p := range t.Partitions {
				if p.ErrorCode != 0 {
					return p.ErrorCode
				}
			}
		}
	}
	return all.ErrorCode
}

// markersErrorCode returns the first error code in a response, or 0.
func markersErrorCode(resp kmsg.Response) int16 {
	for _, m := range resp.(*kmsg.WriteTxnMarkersResponse).Markers {
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				if p.ErrorCode != 0 {
					return p.ErrorCode
				}
			}
		}
	}
	return 0
}
