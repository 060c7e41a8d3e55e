package replicas

import (
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/wire"
)

// LagRequest is the part of a wire.ConsumerLagRequest for one shard. The response has a result for each position.
type LagRequest struct{ Positions []wire.LagPosition }

// LagKey returns the partition of a position.
func LagKey(p *wire.LagPosition) meta.PartitionKey {
	return meta.PartitionKey{Topic: p.TopicID, Index: p.Partition}
}

// Serve looks up the positions. It opens a closed log only if it has to read a timestamp.
func (q LagRequest) Serve(s *Set, _ int, reply func([]wire.LagResult)) {
	forEach(s, q.Positions, LagKey, needsNoRead, reply, findLag)
}

func needsNoRead(p *wire.LagPosition, r *Replica) bool {
	start := r.logStart()
	return (p.HasTimestamp && p.Offset >= start) || max(p.Offset, start) >= r.partition.HighWatermark()
}

// findLag sets the result for one position.
func findLag(p *wire.LagPosition, r *Replica, err error, res *wire.LagResult, finish func()) {
	done := func(err error) {
		res.ErrorCode = ErrorCode(err)
		finish()
	}
	if err == nil {
		err = checkLeader(r, -1)
	}
	if err != nil {
		done(err)
		return
	}
	*res = wire.LagResult{
		HighWatermark: r.partition.HighWatermark(),
		Offset:        max(p.Offset, r.logStart()),
		Timestamp:     record.NoTimestamp,
	}
	if needsNoRead(p, r) {
		done(nil)
		return
	}
	if res.Offset < r.log.Start() {
		res.Timestamp = r.s.tiering.timestampAt(r, res.Offset)
		done(nil)
		return
	}
	r.readLog(func(t *env.Task) (err error) {
		res.Offset, res.Timestamp, err = r.log.Reader().NextTimestamp(t, p.Offset, res.HighWatermark)
		return err
	}, done)
}
