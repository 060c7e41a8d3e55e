package delivery

// This file loads and stores the state of a share partition.

import (
	"errors"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/replicas"
	"odradek/node/share"
	"odradek/node/wire"
)

const retryPause = 100 * time.Millisecond

// send repeats a request to the share coordinator until it succeeds, and then calls done. If the coordinator refuses
// it, the leader ends.
func (l *leader) send(req kmsg.Request, done func(kmsg.Response)) {
	key := wire.ShareStateKey(l.key.Group, l.key.Partition.Topic, l.key.Partition.Index)
	l.all.cluster.SendToShareCoordinator(key, req, func(resp kmsg.Response, err error) {
		if err == nil {
			err = kerr.ErrorForCode(wire.ErrorCode(resp))
		}
		switch {
		case l.scope.HasEnded():
		case err == nil:
			done(resp)
		case coordinator.Retriable(err), errors.Is(err, kerr.UnsupportedVersion): // its metadata may be behind
			l.scope.After(retryPause, func() { l.send(req, done) })
		case errors.Is(err, kerr.FencedLeaderEpoch):
			l.end(kerr.NotLeaderForPartition.Code)
		case errors.Is(err, kerr.FencedStateEpoch) && l.state != nil: // the offsets were altered
			l.end(0)
		default:
			l.all.Out.LogLimited(env.Info, "%v: the share coordinator refuses %s, and consumers get an error: %v. "+
				"That is expected if the group does not exist, or does not subscribe to the topic",
				l, wire.KeyName(req.Key()), err)
			l.end(kerr.UnknownServerError.Code) // as in Kafka
		}
	})
}

// load reads the stored state, which fences the writes of earlier leaders.
func (l *leader) load() {
	req := &kmsg.ReadShareGroupStateRequest{GroupID: l.key.Group, Topics: []kmsg.ReadShareGroupStateRequestTopic{{
		TopicID: l.key.Partition.Topic,
		Partitions: []kmsg.ReadShareGroupStateRequestTopicPartition{
			{Partition: l.key.Partition.Index, LeaderEpoch: l.epoch},
		},
	}}}
	startedAt := l.all.Now.Mono
	l.send(req, func(resp kmsg.Response) {
		topics := resp.(*kmsg.ReadShareGroupStateResponse).Topics
		if len(topics) != 1 || len(topics[0].Partitions) != 1 {
			l.end(kerr.UnknownServerError.Code)
			return
		}
		stored := &topics[0].Partitions[0]
		l.findStart(stored.StartOffset, func(start int64) {
			l.all.stats.loadTimes.Add(l.all.Now.Mono, l.all.Now.Mono-startedAt)
			l.activate(stored, start)
		})
	})
}

// findStart calls done with the start offset once the offsets of the log are known. If none is stored,
// share.auto.offset.reset decides.
func (l *leader) findStart(stored int64, done func(start int64)) {
	age, isByDuration := config.ParseByDuration(l.settings.offsetReset)
	switch {
	case stored >= 0:
		l.lookUp(replicas.EarliestOffset, func(int64) { done(stored) })
	case l.settings.offsetReset == "earliest":
		l.lookUp(replicas.EarliestOffset, done)
	case !isByDuration:
		l.lookUp(replicas.LatestOffset, done)
	default:
		l.lookUp(replicas.LatestOffset, func(end int64) {
			l.lookUp(max(0, l.all.Now.Wall-age.Milliseconds()), func(found int64) {
				if found < 0 {
					found = end
				}
				done(found)
			})
		})
	}
}

// lookUp finds an offset as ListOffsets does, and repeats that after an error.
func (l *leader) lookUp(timestamp int64, done func(offset int64)) {
	parts := []replicas.OffsetsPart{{Key: l.key.Partition, Timestamp: timestamp, Epoch: l.epoch}}
	replicas.OffsetsRequest{Parts: parts}.Serve(l.all.replicas, l.all.Index, func(results []replicas.OffsetsResult) {
		switch {
		case l.scope.HasEnded():
		case results[0].Code != 0:
			l.scope.After(retryPause, func() { l.lookUp(timestamp, done) })
		default:
			done(results[0].Offset)
		}
	})
}

// activate creates the state machine.
func (l *leader) activate(stored *kmsg.ReadShareGroupStateResponseTopicPartition, start int64) {
	var ranges []share.Range
	end := start
	for _, b := range stored.StateBatches {
		r := share.Range{
			First: max(b.FirstOffset, end), Last: min(b.LastOffset, math.MaxInt64-1),
			State: share.State(b.DeliveryState), Deliveries: max(b.DeliveryCount, 0),
		}
		if r.First <= r.Last {
			ranges, end = append(ranges, r), r.Last+1
		}
	}
	l.state, l.stateEpoch = share.NewPartition(l.all.Now.Mono, l.settings.Settings, start, ranges), stored.StateEpoch
	l.resumeBackoffs()
	if stored.StartOffset < 0 {
		l.state.Confirm() // otherwise the next leader could choose a later one
	}
	if logEnd := l.replica.Partition().Log().End(); end > logEnd {
		l.all.Out.LogLimited(env.Warn, "%v: the group is at offset %d, but the log ends at %d. New records before "+
			"that offset may not be delivered. To get them, stop the consumers and run kafka-share-groups "+
			"--reset-offsets --to-offset %d", l, end, logEnd, logEnd)
	}
	l.Changed()
}

// write stores the changes of the state, unless a write is in flight.
func (l *leader) write() {
	w, isDue := l.state.StartWrite()
	if !isDue {
		return
	}
	p := kmsg.WriteShareGroupStateRequestTopicPartition{
		Partition: l.key.Partition.Index, StateEpoch: l.stateEpoch, LeaderEpoch: l.epoch,
		StartOffset: w.Start, DeliveryCompleteCount: w.Finished,
		StateBatches: make([]kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch, len(w.Ranges)),
	}
	for i, r := range w.Ranges {
		b := &p.StateBatches[i]
		b.FirstOffset, b.LastOffset, b.DeliveryState, b.DeliveryCount = r.First, r.Last, int8(r.State), r.Deliveries
	}
	topics := []kmsg.WriteShareGroupStateRequestTopic{
		{TopicID: l.key.Partition.Topic, Partitions: []kmsg.WriteShareGroupStateRequestTopicPartition{p}},
	}
	l.send(&kmsg.WriteShareGroupStateRequest{Version: 1, GroupID: l.key.Group, Topics: topics}, func(kmsg.Response) {
		l.state.Written()
		l.respond()
		l.Changed()
	})
}
