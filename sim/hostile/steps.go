package hostile

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// step is a valid request, and the values in which it differs from its session.
type step struct {
	key     kmsg.Key
	version int16
	values  session
}

// with returns a copy of the step with more values.
func (r step) with(values session) step {
	r.values = session{}.with(r.values).with(values)
	return r
}

// request returns the request for a step.
func (s session) request(r step) kmsg.Request {
	req := wire.NewRequest(int16(r.key))
	filler{session: s.with(r.values), api: wire.KeyName(req.Key())}.fillPresent(reflect.ValueOf(req).Elem(), "")
	req.SetVersion(r.version)
	return req
}

// Steps that several scripts have.
var (
	createTopic    = step{kmsg.CreateTopics, 7, nil}
	deleteTopic    = step{kmsg.DeleteTopics, 5, nil}
	produce        = step{kmsg.Produce, 9, nil}
	initProducer   = step{kmsg.InitProducerID, 4, nil}
	addPartition   = step{kmsg.AddPartitionsToTxn, 3, nil}
	addOffsets     = step{kmsg.AddOffsetsToTxn, 3, nil}
	commitInTxn    = step{kmsg.TxnOffsetCommit, 3, nil}
	endTransaction = step{kmsg.EndTxn, 3, nil}
	commitOffset   = step{kmsg.OffsetCommit, 8, nil}
	syncGroup      = step{kmsg.SyncGroup, 3, nil}

	joinClassicGroup  = step{kmsg.JoinGroup, 3, session{"SessionTimeoutMillis": int64(1_800_000)}}
	joinConsumerGroup = step{kmsg.ConsumerGroupHeartbeat, 1, session{"MemberID": "member", "Generation": int64(0)}}
	joinShareGroup    = step{kmsg.ShareGroupHeartbeat, 1, session{"MemberID": "member", "Generation": int64(0)}}

	fetchShared = step{kmsg.ShareFetch, 2, session{
		"MemberID": "member", "MaxWaitMillis": int64(500), "MaxRecords": int64(500), "BatchSize": int64(500),
		"AcknowledgementBatches": empty, "ForgottenTopicsData": empty,
	}}
	setGroupConfig = step{kmsg.IncrementalAlterConfigs, 1, session{
		"ResourceType": int64(kmsg.ConfigResourceTypeGroupConfig),
		"Name":         "share.auto.offset.reset", "Value": "earliest",
	}}

	// They create the internal topics.
	findCoordinators = []step{
		{kmsg.FindCoordinator, 3, nil},
		{kmsg.FindCoordinator, 3, session{"CoordinatorType": int64(1)}},
		{kmsg.FindCoordinator, 6, session{
			"CoordinatorType": int64(wire.ShareKey), "CoordinatorKeys": wire.ShareStateKey(victim, [16]byte{1}, 0),
		}},
	}
)

// Types of acknowledgements.
const (
	gap int8 = iota
	accept
	release
	reject
	renew
)

// acquiredRange is some offsets that a member of a share group has acquired.
type acquiredRange = kmsg.ShareFetchResponseTopicPartitionAcquiredRecord

// acquiredIn returns the records that a ShareFetch for one partition has acquired.
func acquiredIn(resp kmsg.Response) []acquiredRange {
	fetched, _ := resp.(*kmsg.ShareFetchResponse)
	if fetched == nil || len(fetched.Topics) == 0 || len(fetched.Topics[0].Partitions) == 0 {
		return nil
	}
	return fetched.Topics[0].Partitions[0].AcquiredRecords
}

// acknowledgement returns the request that acknowledges records, with some types in turn.
func acknowledgement(s session, acquired []acquiredRange, types ...int8) kmsg.Request {
	const maxTypes = 20_000 // in one range
	r := step{kmsg.ShareAcknowledge, 2, session{"MemberID": "member", "AcknowledgementBatches": empty}}
	req := s.request(r).(*kmsg.ShareAcknowledgeRequest)
	p := &req.Topics[0].Partitions[0]
	for _, a := range acquired {
		b := kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{
			FirstOffset: a.FirstOffset, LastOffset: a.LastOffset,
		}
		count := a.LastOffset - a.FirstOffset + 1
		if len(types) == 1 || count > maxTypes {
			count = 1
		}
		for i := range count {
			t := types[(a.FirstOffset+i)%int64(len(types))]
			b.AcknowledgeTypes, req.IsRenewAck = append(b.AcknowledgeTypes, t), req.IsRenewAck || t == renew
		}
		p.AcknowledgementBatches = append(p.AcknowledgementBatches, b)
	}
	return req
}
