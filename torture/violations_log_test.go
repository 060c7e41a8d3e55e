package torture

import (
	"bytes"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// skippedRecord has the anomalies of a record that readers do not get.
	skippedRecord = "poll-skip int-poll-skip unseen"
	// misplacedRecord has those of a record that is not at the offset of its acknowledgement.
	misplacedRecord = "inconsistent-offsets lost-write duplicate split-batch hole unseen torn-batch " +
		"nonmonotonic-append nonmonotonic-send append-below-end " + skippedRecord
)

var logViolations = []violation{
	{promise: "no acknowledged record is lost", name: "a stored record vanishes", workloads: "log",
		newHandler: hideRecord, consequences: skippedRecord},
	{promise: "no record is repeated", name: "a batch is stored twice", workloads: "log",
		newHandler: storeTwice, consequences: "hole"},
	{promise: "a producer's records keep their order", name: "two batches in flight are swapped", workloads: "log",
		newHandler: swapBatches},

	{promise: "a record keeps its offset", name: "a batch is acknowledged and dropped", workloads: "log",
		newHandler: dropBatch, consequences: misplacedRecord},
	{promise: "a record keeps its offset", name: "an acknowledgement has the next offset", workloads: "log",
		newHandler: acknowledgeNextOffset, consequences: misplacedRecord},
	{promise: "a record keeps its offset", name: "a fetch has the next offset", workloads: "log",
		newHandler: fetchAtNextOffset, consequences: misplacedRecord},
	{promise: "a record keeps its offset", name: "two records are swapped without idempotence", workloads: "log",
		newHandler: swapRecords, consequences: misplacedRecord, config: Config{LeaderAck: true, Rate: 2000}},

	{promise: "a record keeps its value", name: "a bit of a value is flipped", workloads: "log share",
		consequences: misplacedRecord,
		newHandler: changeRecord(func(r *kmsg.Record) bool {
			r.Value = append(bytes.Clone(r.Value[:len(r.Value)-1]), 'y')
			return true
		})},
	{promise: "a record keeps its key", name: "a key is replaced", workloads: "log compaction share",
		newHandler: changeRecord(func(r *kmsg.Record) bool {
			r.Key = []byte("other")
			return true
		})},
	{promise: "a record keeps its key", name: "an empty key becomes null", workloads: "log",
		newHandler: changeRecord(func(r *kmsg.Record) bool {
			isEmpty := r.Key != nil && len(r.Key) == 0
			r.Key = nil
			return isEmpty
		})},
	{promise: "a record keeps its headers", name: "the headers are dropped", workloads: "log share",
		newHandler: changeRecord(func(r *kmsg.Record) bool {
			hasHeaders := len(r.Headers) > 0
			r.Headers = nil
			return hasHeaders
		})},
	{promise: "a record keeps its headers", name: "two headers are swapped", workloads: "log",
		newHandler: changeRecord(func(r *kmsg.Record) bool {
			r.Headers = slices.Clone(r.Headers)
			slices.Reverse(r.Headers)
			return len(r.Headers) == 2 && r.Headers[0].Key != r.Headers[1].Key
		})},
	{promise: "a record keeps its timestamp", name: "a timestamp is a millisecond later", workloads: "log share",
		newHandler: changeRecord(func(r *kmsg.Record) bool {
			r.TimestampDelta64++
			return true
		})},

	{promise: "the last record of each key stays", name: "the last value is removed", workloads: "compaction",
		newHandler: func() handler { return removeLastOfKey(false) }},
	{promise: "no deleted key returns", name: "only the tombstone is removed", workloads: "compaction",
		newHandler: func() handler { return removeLastOfKey(true) }},
}

// changeRecord changes one record in one response to a reader, or to a member of a share group. change gets a
// shallow copy, and reports whether it has changed it.
func changeRecord(change func(*kmsg.Record) bool) func() handler {
	editAt := func(x *exchange, data *[]byte, at int64) {
		editRecords(data, func(offset int64, r *kmsg.Record) bool {
			changed := *r
			if offset == at && change(&changed) && x.fire() {
				*r = changed
			}
			return true
		})
	}
	return func() handler {
		return each(
			onFetched(func(x *exchange, p *kmsg.FetchResponseTopicPartition) {
				editAt(x, &p.RecordBatches, x.req.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset)
			}),
			onAcquired(func(x *exchange, p *kmsg.ShareFetchResponseTopicPartition) {
				editAt(x, &p.Records, p.AcquiredRecords[0].FirstOffset)
			}),
		)
	}
}

// hideRecord removes one record from all responses.
func hideRecord() handler {
	hidden := int64(-1)
	return onFetched(func(x *exchange, p *kmsg.FetchResponseTopicPartition) {
		editRecords(&p.RecordBatches, func(offset int64, _ *kmsg.Record) bool {
			if len(p.AbortedTransactions) == 0 && x.fire() {
				hidden = offset
			}
			return offset != hidden
		})
	})
}

func storeTwice() handler {
	return on(func(x *exchange, req *kmsg.ProduceRequest) {
		if x.fire() {
			forward[kmsg.Response](x)
			b := producedBatch(req)
			b.ProducerID, b.ProducerEpoch, b.FirstSequence = -1, -1, -1
			setProducedBatch(req, b)
			x.send(req)
		}
	})
}

// swapBatches stores a batch after the next one of its producer. Both are acknowledged with their true offsets.
func swapBatches() handler {
	return on(func(x *exchange, req *kmsg.ProduceRequest) {
		first := producedBatch(req)
		if first.FirstSequence < 10 || !x.fire() { // a new producer has only one request in flight
			return
		}
		following := x.next()
		if following == nil {
			return
		}
		second := producedBatch(following.req.(*kmsg.ProduceRequest))
		first.FirstSequence, second.FirstSequence = first.FirstSequence+second.NumRecords, first.FirstSequence
		setProducedBatch(req, first)
		setProducedBatch(following.req.(*kmsg.ProduceRequest), second)
		forward[kmsg.Response](following)
	})
}

func swapRecords() handler {
	return on(func(x *exchange, req *kmsg.ProduceRequest) {
		if b := producedBatch(req); len(b.records) > 1 && x.fire() {
			b.records[0], b.records[1] = b.records[1], b.records[0]
			b.records[0].OffsetDelta, b.records[1].OffsetDelta = 0, 1
			setProducedBatch(req, b)
		}
	})
}

// dropBatch acknowledges a batch at the end of the log, and does not store it.
func dropBatch() handler {
	var end int64
	return on(func(x *exchange, req *kmsg.ProduceRequest) {
		if x.fire() {
			x.resp = produceResponse(req, 0)
			x.resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset = end
		}
		for _, t := range forward[*kmsg.ProduceResponse](x).Topics {
			end = max(end, t.Partitions[0].BaseOffset+int64(producedBatch(req).NumRecords))
		}
	})
}

func acknowledgeNextOffset() handler {
	return on(func(x *exchange, _ *kmsg.ProduceRequest) {
		if topics := forward[*kmsg.ProduceResponse](x).Topics; len(topics) > 0 && x.fire() {
			topics[0].Partitions[0].BaseOffset++
		}
	})
}

func fetchAtNextOffset() handler {
	return onFetched(func(x *exchange, p *kmsg.FetchResponseTopicPartition) {
		if all := decodeBatches(p.RecordBatches); len(all) > 0 && x.fire() {
			all[0].FirstOffset++
			p.RecordBatches = encodeBatches(all[0])
		}
	})
}

// removeLastOfKey is a cleaner that removes the last record of a key, which producers no longer use. The record
// before it has a value.
func removeLastOfKey(isTombstone bool) handler {
	const retiredAfter = 20 // the keys are numbers that grow
	type version struct {
		offset      int64
		isTombstone bool
	}
	versions, removed := map[int][]version{}, int64(-1)
	return onFetched(func(x *exchange, p *kmsg.FetchResponseTopicPartition) {
		newest := 0
		editRecords(&p.RecordBatches, func(offset int64, r *kmsg.Record) bool {
			newest, _ = strconv.Atoi(string(r.Key))
			versions[newest] = append(versions[newest], version{offset, r.Value == nil})
			return offset != removed
		})
		for _, key := range slices.Sorted(maps.Keys(versions)) {
			all := versions[key]
			n := len(all)
			isSuitable := n > 1 && !all[n-2].isTombstone && all[n-1].isTombstone == isTombstone
			if key+retiredAfter < newest && isSuitable && x.fire() {
				removed = all[n-1].offset
			}
		}
	})
}
