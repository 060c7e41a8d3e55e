package invariant

import (
	"cmp"
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// shareRecords is the recordModel of __share_group_state:
//
//   - The epochs of a share partition never fall, and neither does its start offset within a state epoch.
//   - A request with a lower leader epoch, or a write with another state epoch, is refused.
type shareRecords struct {
	partitions map[shareKey]shareEpochs
	err        error // of the present batch
}

// shareKey identifies a share partition.
type shareKey struct {
	Group string
	Topic env.UUID
	Index int32
}

// shareEpochs is the part of the state of a share partition that only grows.
type shareEpochs struct {
	State, Leader int32
	Start         int64
}

// apply reads a ShareSnapshot or a ShareUpdate, in Kafka's formats.
func (m *shareRecords) apply(e logEntry) {
	key, in := kbin.Reader{Src: e.Key}, kbin.Reader{Src: e.Value}
	isSnapshot := key.Int16() == 0
	k := shareKey{key.String(), key.Uuid(), key.Int32()}
	was, exists := m.partitions[k]
	if e.Value == nil || (!isSnapshot && !exists) {
		delete(m.partitions, k)
		return
	}
	now := was
	in.Span(6) // the version and the snapshot epoch
	if isSnapshot {
		now.State = in.Int32()
	}
	now.Leader, now.Start = in.Int32(), in.Int64()
	m.partitions[k] = now
	if exists &&
		(now.State < was.State || now.Leader < was.Leader || (now.State == was.State && now.Start < was.Start)) {
		m.err = cmp.Or(m.err, fmt.Errorf("share-state-went-back: %.200v changes from %+v to %+v", k, was, now))
	}
}

func (m *shareRecords) checkBatch() (err error) {
	err, m.err = m.err, nil
	return err
}

func (m *shareRecords) checkResponse(req kmsg.Request, resp kmsg.Response) error {
	var stored shareEpochs
	var isStale bool
	switch req := req.(type) {
	case *kmsg.ReadShareGroupStateRequest:
		q := &req.Topics[0].Partitions[0]
		stored = m.partitions[shareKey{req.GroupID, req.Topics[0].TopicID, q.Partition}]
		isStale = q.LeaderEpoch < stored.Leader
	case *kmsg.WriteShareGroupStateRequest:
		q := &req.Topics[0].Partitions[0]
		stored = m.partitions[shareKey{req.GroupID, req.Topics[0].TopicID, q.Partition}]
		isStale = q.LeaderEpoch < stored.Leader || q.StateEpoch != stored.State
	}
	if isStale && wire.ErrorCode(resp) == 0 {
		return fmt.Errorf("stale-share-request: %s is accepted, although the state has the epochs %+v",
			wire.KeyName(req.Key()), stored)
	}
	return nil
}
