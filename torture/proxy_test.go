package torture

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The tests of the promises put a proxy in front of a healthy node. It breaks one promise, once in a run:
//
//	client --request--> handler of a violation --send--> node
//
// The node is alone, and each topic has one partition.

// handler may change a request, its response, or both. A request that it leaves without a response is forwarded.
// Handlers hold a lock except while they wait, so they can share variables.
type handler func(*exchange)

// on returns a handler for one type of requests.
func on[R kmsg.Request](handle func(*exchange, R)) handler {
	return func(x *exchange) {
		if req, ok := x.req.(R); ok {
			handle(x, req)
		}
	}
}

// each returns a handler that calls several.
func each(handlers ...handler) handler {
	return func(x *exchange) {
		for _, handle := range handlers {
			handle(x)
		}
	}
}

// trigger lets one violation happen.
type trigger struct {
	isArmed  bool
	happened chan struct{}
}

// fire reports whether the caller may break the promise, which it then must do.
func (t *trigger) fire() bool {
	if !t.isArmed {
		return false
	}
	t.isArmed = false
	close(t.happened)
	return true
}

// exchange is a request of a client, and its response.
type exchange struct {
	*trigger
	req  kmsg.Request
	resp kmsg.Response

	send func(kmsg.Request) kmsg.Response // to the node; after an error the response is empty
	next func() *exchange                 // waits for the next request of the connection; nil if it is closed
	wait func(<-chan struct{})
}

// forward sends the request to the node, unless it has a response.
func forward[R kmsg.Response](x *exchange) R {
	if x.resp == nil {
		x.resp = x.send(x.req)
	}
	return x.resp.(R)
}

// batch is a record batch without compression.
type batch struct {
	kmsg.RecordBatch
	records []kmsg.Record
}

const (
	batchLengthEnd = 12 // the offset and the length are not part of the length
	batchCRCEnd    = 21
	controlBatch   = 0x20
)

func decodeBatches(data []byte) (all []*batch) {
	for b := new(batch); b.ReadFrom(data) == nil; b = new(batch) {
		data = data[batchLengthEnd+b.Length:]
		for rest := b.Records; len(rest) > 0; {
			length, n := binary.Varint(rest)
			var r kmsg.Record
			if err := r.ReadFrom(rest[:n+int(length)]); err != nil {
				panic(err)
			}
			b.records, rest = append(b.records, r), rest[n+int(length):]
		}
		all = append(all, b)
	}
	return all
}

func encodeBatches(all ...*batch) (data []byte) {
	for _, b := range all {
		b.Records, b.NumRecords = nil, int32(len(b.records))
		for _, r := range b.records {
			r.Length = 0 // it takes one byte
			r.Length = int32(len(r.AppendTo(nil)) - 1)
			b.Records = r.AppendTo(b.Records)
		}
		encoded := b.AppendTo(nil)
		b.Length = int32(len(encoded) - batchLengthEnd)
		b.CRC = int32(crc32.Checksum(encoded[batchCRCEnd:], crc32.MakeTable(crc32.Castagnoli)))
		data = b.AppendTo(data)
	}
	return data
}

// editRecords calls edit for each record in data that is not a transaction marker. It removes those for which edit
// returns false, as compaction does.
func editRecords(data *[]byte, edit func(offset int64, r *kmsg.Record) (keep bool)) {
	all := decodeBatches(*data)
	for _, b := range all {
		var kept []kmsg.Record
		for _, r := range b.records {
			if b.Attributes&controlBatch != 0 || edit(b.FirstOffset+int64(r.OffsetDelta), &r) {
				kept = append(kept, r)
			}
		}
		b.records = kept
	}
	*data = encodeBatches(all...)
}

// onFetched returns a handler that gets the partition in the response to each Fetch.
func onFetched(handle func(*exchange, *kmsg.FetchResponseTopicPartition)) handler {
	return on(func(x *exchange, _ *kmsg.FetchRequest) {
		if topics := forward[*kmsg.FetchResponse](x).Topics; len(topics) > 0 {
			handle(x, &topics[0].Partitions[0])
		}
	})
}

func producedBatch(req *kmsg.ProduceRequest) *batch {
	return decodeBatches(slices.Clone(req.Topics[0].Partitions[0].Records))[0]
}

func setProducedBatch(req *kmsg.ProduceRequest, b *batch) {
	req.Topics[0].Partitions[0].Records = encodeBatches(b)
}
