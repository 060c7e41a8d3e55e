package tier

import (
	"math"

	"odradek/node/coordinator"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/share/state"
)

// shareLimits are the Limits for a partition of __share_group_state.
type shareLimits struct {
	image  *meta.Image
	states *state.Coordinator
}

func (s shareLimits) observe(b record.Batch) error {
	for r, err := range record.ReadOwn(b, nil) {
		if err == nil {
			err = s.states.Replay(coordinator.Record{Key: r.Key, Value: r.Value}, coordinator.Origin{})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s shareLimits) corrections() (all []record.Record) {
	for _, r := range s.states.Lowered(s.restoredEnd) {
		all = append(all, record.Record{Key: r.Key, Value: r.Value})
	}
	return all
}

func (s shareLimits) restoredEnd(p coordinator.Partition) int64 {
	if t := s.image.TopicByID(p.Topic); t != nil && t.RemoteLog(p.Index).IsRestored {
		return t.RemoteLog(p.Index).RestoredEnd
	}
	return math.MaxInt64
}
