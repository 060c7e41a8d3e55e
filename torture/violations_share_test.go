package torture

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/models"
)

// extraDelivery has the anomalies of a delivery that the node does not know.
const extraDelivery = "two-holders wrong-delivery-count early-retry finished-record-delivered key-order"

var shareViolations = []violation{
	{promise: "a record has one holder at a time", name: "a locked record is delivered", workloads: "share",
		newHandler: deliverLocked, consequences: extraDelivery},
	{promise: "no record is dropped before it is finished", name: "a release accepts", workloads: "share",
		newHandler: changeAcknowledgement(models.Release, models.Accept)},
	{promise: "no record comes after it was accepted", name: "an accept releases", workloads: "share",
		newHandler: changeAcknowledgement(models.Accept, models.Release)},
	{promise: "the records of a key come in order", name: "two records of a key come at once", workloads: "key-order",
		newHandler: deliverSuccessor, consequences: extraDelivery},
	{promise: "no retry is early", name: "a released record returns at once", workloads: "key-order",
		newHandler: deliverReleased, consequences: extraDelivery},
	{promise: "no dead letter is lost", name: "a reject accepts", workloads: "key-order",
		newHandler: changeAcknowledgement(models.Reject, models.Accept)},
}

// onAcquired returns a handler that gets the partition in each response to a ShareFetch that has acquired records.
func onAcquired(handle func(*exchange, *kmsg.ShareFetchResponseTopicPartition)) handler {
	return on(func(x *exchange, _ *kmsg.ShareFetchRequest) {
		for _, t := range forward[*kmsg.ShareFetchResponse](x).Topics {
			if len(t.Partitions) > 0 && len(t.Partitions[0].AcquiredRecords) > 0 {
				handle(x, &t.Partitions[0])
			}
		}
	})
}

// onAcknowledged returns a handler that gets the acknowledgements of single records in each ShareFetch, with the
// delivery count of the record, before the node does.
func onAcknowledged(handle func(x *exchange, offset int64, count int16, action *int8)) handler {
	counts := map[int64]int16{}
	return each(
		on(func(x *exchange, req *kmsg.ShareFetchRequest) {
			for _, t := range req.Topics {
				for _, b := range t.Partitions[0].AcknowledgementBatches {
					if int64(len(b.AcknowledgeTypes)) == b.LastOffset-b.FirstOffset+1 {
						handle(x, b.FirstOffset, counts[b.FirstOffset], &b.AcknowledgeTypes[0])
					}
				}
			}
		}),
		onAcquired(func(_ *exchange, p *kmsg.ShareFetchResponseTopicPartition) {
			for _, acquired := range p.AcquiredRecords {
				for offset := acquired.FirstOffset; offset <= acquired.LastOffset; offset++ {
					counts[offset] = acquired.DeliveryCount
				}
			}
		}),
	)
}

func changeAcknowledgement(from, to models.AcknowledgeType) func() handler {
	return func() handler {
		return onAcknowledged(func(x *exchange, _ int64, count int16, action *int8) {
			if count == 1 && *action == int8(from) && x.fire() {
				*action = int8(to)
			}
		})
	}
}

// readLog returns all batches of a topic.
func readLog(x *exchange, topicID [16]byte) []byte {
	req, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	req.Version, p.PartitionMaxBytes = 13, req.MaxBytes
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: topicID, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	for _, t := range x.send(req).(*kmsg.FetchResponse).Topics {
		return t.Partitions[0].RecordBatches
	}
	return nil
}

// deliver adds a record to the response to a ShareFetch.
func deliver(x *exchange, topicID [16]byte, offset int64, count int16) {
	resp := forward[*kmsg.ShareFetchResponse](x)
	if len(resp.Topics) == 0 {
		resp.Topics = []kmsg.ShareFetchResponseTopic{
			{TopicID: topicID, Partitions: make([]kmsg.ShareFetchResponseTopicPartition, 1)},
		}
	}
	p := &resp.Topics[0].Partitions[0]
	p.Records = readLog(x, topicID)
	p.AcquiredRecords = append(p.AcquiredRecords, kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{
		FirstOffset: offset, LastOffset: offset, DeliveryCount: count,
	})
}

func topicIDOf(x *exchange) [16]byte { return forward[*kmsg.ShareFetchResponse](x).Topics[0].TopicID }

// firstAcquired returns the first offset that a response has acquired, and its record. That is nil for a marker.
func firstAcquired(p *kmsg.ShareFetchResponseTopicPartition) (first int64, record *kmsg.Record) {
	first = p.AcquiredRecords[0].FirstOffset
	editRecords(&p.Records, func(offset int64, r *kmsg.Record) bool {
		if offset == first {
			record = new(*r)
		}
		return true
	})
	return first, record
}

// deliverLocked holds a response back until another member has got one of its records, too. That member's next
// request shows that it has.
func deliverLocked() handler {
	var topicID [16]byte
	locked, second, isDelivered := int64(-1), "", make(chan struct{})
	requests := map[string]int{} // since the record was locked, by member
	return each(
		on(func(x *exchange, req *kmsg.ShareFetchRequest) {
			if locked < 0 {
				return
			}
			requests[*req.MemberID]++
			switch {
			case second == "" && requests[*req.MemberID] > 1 && req.MaxRecords > 0: // the first may have begun earlier
				second = *req.MemberID
				deliver(x, topicID, locked, 2)
			case second == *req.MemberID:
				locked = -1
				close(isDelivered)
			}
		}),
		onAcquired(func(x *exchange, p *kmsg.ShareFetchResponseTopicPartition) {
			if offset, r := firstAcquired(p); r != nil && p.AcquiredRecords[0].DeliveryCount == 1 && x.fire() {
				topicID, locked = topicIDOf(x), offset
				x.wait(isDelivered)
			}
		}),
	)
}

// deliverSuccessor adds the next record of a key to a response that has the one before it.
func deliverSuccessor() handler {
	return onAcquired(func(x *exchange, p *kmsg.ShareFetchResponseTopicPartition) {
		first, record := firstAcquired(p)
		if !x.isArmed || record == nil || record.Key == nil {
			return
		}
		log := readLog(x, topicIDOf(x))
		editRecords(&log, func(offset int64, r *kmsg.Record) bool {
			if offset > first && bytes.Equal(r.Key, record.Key) && x.fire() {
				deliver(x, topicIDOf(x), offset, 1)
			}
			return true
		})
	})
}

// deliverReleased returns a record in the response to its third release, after which the backoff is longest.
func deliverReleased() handler {
	return onAcknowledged(func(x *exchange, offset int64, count int16, action *int8) {
		req := x.req.(*kmsg.ShareFetchRequest)
		if count == 3 && *action == int8(models.Release) && req.MaxRecords > 0 && x.fire() {
			req.MaxWaitMillis = 0
			deliver(x, req.Topics[0].TopicID, offset, count+1)
		}
	})
}
