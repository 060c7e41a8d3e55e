package invariant

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/models/replication"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/sim/world"
)

// replicaObserver turns the steps of a replica into actions of the model. It implements partition.Observer.
type replicaObserver struct {
	node      *world.Node
	partition *partition.Partition
	model     *replication.Partition
	replica   *replication.Replica
	onWrite   func(record.Batch)
	epochs    replication.Epochs // reused by each step

	starts map[int32]int64 // of the logs of followers, in their last fetches
	lags   map[int32]followerLag
	onRule func(name, format string, args ...any) // gets a violation that the model does not know
}

// beginStep returns the log of the replica for an action. Before that it adds the action that has no call of its own.
func (o *replicaObserver) beginStep() replication.Log {
	o.noteDrop()
	l := o.partition.Log()
	o.epochs = o.epochs[:0]
	for _, x := range l.Epochs().Entries() {
		o.epochs = append(o.epochs, replication.EpochStart(x))
	}
	log := replication.Log{
		Start: l.Start(), End: l.End(), Durable: l.Durable(), Epochs: o.epochs, IsLost: o.partition.Loss().IsPending(),
	}
	if l.AcksBeforeSync() {
		log.Durable, o.model.IsUnsafe = l.Written(), true
	}
	return log
}

// noteDrop takes the action drop if the leader no longer has its pending request.
func (o *replicaObserver) noteDrop() {
	if o.replica.Joining() < 0 {
		return
	}
	if _, joining, _ := o.partition.Leader().PendingISRChange(); joining != o.replica.Joining() {
		o.replica.Drop()
	}
}

// knownEpoch returns the epoch of a broker in the metadata of the replica's shard.
func (o *replicaObserver) knownEpoch(broker int32) int64 {
	epoch, _ := o.partition.State().BrokerStatus(broker)
	return epoch
}

func (o *replicaObserver) Applied() {
	o.noteDrop()
	s, brokerEpoch := o.partition.State(), o.knownEpoch(id(o.node))
	if s.AwaitsRegistration {
		brokerEpoch = -1
	}
	o.replica.Replay(s.PartitionEpoch, brokerEpoch)
}

func (o *replicaObserver) Attached() { o.replica.Open(o.beginStep(), o.partition.HighWatermark()) }

func (o *replicaObserver) Advanced() {
	if o.partition.NeedsRestore() { // the log comes from the object store, which the model does not have
		o.Attached()
		return
	}
	o.replica.Advance(o.beginStep())
}

func (o *replicaObserver) SetsHighWatermark(offset int64) {
	o.replica.SetHighWatermark(o.beginStep(), offset)
}

func (o *replicaObserver) ReleasesLoss() { o.replica.ReleaseLoss() }

func (o *replicaObserver) Wrote(b record.Batch) {
	o.replica.Write(o.beginStep(), b.BaseOffset(), b.PartitionLeaderEpoch())
	o.onWrite(b)
}

func (o *replicaObserver) ComparedLogs(lastEpoch int32, result partition.FollowerFetchResult) {
	log := o.beginStep()
	o.replica.Respond(log)
	if result.Diverged {
		o.replica.NameEndOfEpoch(log, lastEpoch, result.Epoch, result.End)
	}
}

func (o *replicaObserver) CountsFetch(x partition.FollowerFetchRequest) {
	fetch := replication.Fetch{BrokerEpoch: x.BrokerEpoch, Offset: x.Offset, LastEpoch: x.LastEpoch}
	o.starts[x.Replica] = x.LogStart
	if epoch := o.partition.State().LeaderEpoch; o.lags[x.Replica].position != (epochOffset{epoch, x.Offset}) {
		o.lags[x.Replica] = followerLag{position: epochOffset{epoch, x.Offset}}
	}
	o.replica.HandleFetch(o.beginStep(), x.Replica, fetch, o.knownEpoch(x.Replica))
}

func (o *replicaObserver) Proposes(joining int32) {
	if joining < 0 {
		o.replica.Shrink(o.beginStep())
		return
	}
	if start := o.partition.Log().Start(); o.starts[joining] < start {
		o.onRule("joins-with-deleted-records", "the log of broker %d begins at %d, and that of its leader at %d",
			joining, o.starts[joining], start)
	}
	o.replica.Expand(o.beginStep(), joining, o.knownEpoch(joining))
}

// followerLag is how far a follower has got, and since when its leader has had more.
type followerLag struct {
	position epochOffset // of its last fetch
	isBehind bool
	since    time.Duration // on the leader's monotonic clock
}

type epochOffset struct {
	leaderEpoch int32
	offset      int64
}

// CheckedLag checks that the ISR has no follower that has lacked a record for longer than maxLag, and got nothing.
func (o *replicaObserver) CheckedLag(now, maxLag time.Duration) {
	s := o.partition.State()
	for _, follower := range s.ISR {
		lag := o.lags[follower]
		if lag.position.leaderEpoch != s.LeaderEpoch {
			lag = followerLag{position: epochOffset{leaderEpoch: s.LeaderEpoch}}
		}
		switch {
		case follower == id(o.node) || lag.position.offset >= o.partition.Log().Written():
			lag.isBehind = false
		case !lag.isBehind:
			lag.isBehind, lag.since = true, now
		case now-lag.since > maxLag:
			o.onRule("lagging-follower-stays", "broker %d has been at offset %d for %v, and is still in the ISR",
				follower, lag.position.offset, now-lag.since)
		}
		o.lags[follower] = lag
	}
}

func (o *replicaObserver) HandlesResponse(err error) {
	_, isFromController := err.(*kerr.Error)
	if err == kerr.RequestTimedOut || (err != nil && !isFromController) {
		o.replica.TimeOut()
	}
}

func (o *replicaObserver) Fetches() { o.replica.Fetch(o.beginStep()) }

func (o *replicaObserver) Appended(from int64, leaderEpoch int32) {
	o.replica.Append(o.beginStep(), from, leaderEpoch)
}

func (o *replicaObserver) Truncates(to int64, fully bool) {
	switch {
	case !fully:
		o.replica.Truncate(o.beginStep(), to)
	case to > 0:
		o.replica.RestartLog(o.beginStep(), to)
	default:
		o.replica.Discard()
	}
}
