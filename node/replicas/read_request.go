package replicas

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/storage"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// ReadRequest reads from partitions of a shard. The response has one ReadResult for each part. With
// Watch, a FetchWakeup for Fetch follows once, when one of the partitions has changed.
type ReadRequest struct {
	Fetch    uint64
	Watch    bool
	MaxBytes int
	Reader   Reader
	MinOne   bool // the first batch is returned even if it is larger than the limits (KIP-74)
	Parts    []ReadPart
}

// Reader is the client of a ReadRequest: a consumer, or another replica.
type Reader struct {
	ReplicaID     int32 // broker id of a replica; negative: a consumer, or repairReplicaID
	BrokerEpoch   int64
	AllowFollower bool   // the client's version can read from a follower
	Rack          string // rack of a consumer; "": not known
	Listener      string // name of the listener to which it is connected
	ReadCommitted bool   // it reads only up to the last stable offset
}

// IsFollower reports whether the reader is another replica.
func (r Reader) IsFollower() bool { return r.ReplicaID >= 0 }

// IsConsumer reports whether the reader is neither a follower nor a replica under repair.
func (r Reader) IsConsumer() bool { return !r.IsFollower() && r.ReplicaID != repairReplicaID }

// ReadPart is one partition of a ReadRequest.
type ReadPart struct {
	Key         meta.PartitionKey
	Offset      int64
	MaxBytes    int
	LeaderEpoch int32 // as the reader knows it; -1: not known
	LastEpoch   int32 // leader epoch of the record before Offset; -1: not known
	LogStart    int64 // log start offset of a replica
}

// PartitionKey returns the key of the partition.
func (p *ReadPart) PartitionKey() meta.PartitionKey { return p.Key }

// atEnd reports whether the reader has all records of the log, and the logs do not diverge.
func (p *ReadPart) atEnd(r *Replica) bool {
	l := r.partition.Log()
	if p.Offset != l.End() {
		return false
	}
	return p.LastEpoch < 0 || (p.Offset > l.Start() && p.LastEpoch == l.Epochs().EpochAt(p.Offset-1))
}

// followerFetch returns the part as the fetch of a follower.
func (p *ReadPart) followerFetch(reader *Reader) partition.FollowerFetchRequest {
	return partition.FollowerFetchRequest{Replica: reader.ReplicaID, BrokerEpoch: reader.BrokerEpoch,
		LeaderEpoch: p.LeaderEpoch, Offset: p.Offset, LastEpoch: p.LastEpoch, LogStart: p.LogStart}
}

// ReadResult is the result for one partition.
type ReadResult struct {
	Code                 int16
	HighWatermark        int64
	LastStable           int64
	LogStart             int64
	Slice                storage.Slice
	Aborted              []producers.EndedTransaction // with Reader.ReadCommitted: whose records are in Slice
	Diverged             bool
	Producers            []byte // for a replica that begins again: see partition.FollowerFetchResult
	PurgeID              uint64 // for a replica: see storage.Log.PurgeID
	Epoch                int32  // with Diverged: the diverging epoch, and its end offset (KIP-595)
	End                  int64
	HasPreferred         bool // the consumer should read from PreferredReplica instead
	PreferredReplica     int32
	HighWatermarkChanged bool // a follower does not know this high watermark yet
	IsRemote             bool // the records are in the object store; without a Slice they are being loaded
}

// FetchWakeup and StopWatching end a watch, from either side.
type (
	// FetchWakeup tells the shard of a fetch that a watched partition has changed. StopWatching
	// ends the watches of a fetch.
	FetchWakeup  struct{ Fetch uint64 }
	StopWatching struct {
		Fetch uint64
		Keys  []meta.PartitionKey
	}
)

// Receive lets the fetch read again.
func (m FetchWakeup) Receive(s *Set, _ int) { s.owner.WakeFetch(m.Fetch) }

// watch watches partitions of a shard for one fetch, of this or another shard.
type watch struct {
	machine *machine.Machine
	from    int // index of the machine to notify
	fetch   uint64
	fired   bool // it was notified, or the watch has ended
}

// Changed is called by a partition that has changed.
func (w *watch) Changed() {
	if !w.fired {
		w.fired = true
		w.machine.SendMessage(w.from, FetchWakeup{w.fetch})
	}
}

// watchKey identifies the fetch of a machine.
type watchKey struct {
	from  int
	fetch uint64
}

// Watch notifies w once when there may be more to read: written records for a follower, committed
// ones for a consumer.
func (r *Replica) Watch(w partition.Watcher, follows bool) {
	if follows {
		r.partition.WatchWritten(w)
	} else {
		r.partition.Watch(w)
	}
}

// Unwatch removes a watcher.
func (r *Replica) Unwatch(w partition.Watcher) { r.partition.Unwatch(w) }

// HasNothingNew reports whether a read would return no records, and the high watermark and log
// start offset that the reader already has.
func (r *Replica) HasNothingNew(p *ReadPart, reader *Reader, high, start int64) bool {
	hasBounds := r.isReady() || r.isClosed()
	if !hasBounds || p.MaxBytes < 0 || r.logStartFor(reader) != start || r.partition.HighWatermark() != high {
		return false
	}
	if reader.IsFollower() {
		return r.partition.Leader().HasNothingNewFor(p.followerFetch(reader))
	}
	mayRedirect := reader.Rack != "" && r.s.shard.isRackAware()
	if p.LastEpoch >= 0 || mayRedirect || checkReader(r, reader, p.LeaderEpoch) != nil {
		return false
	}
	if reader.ReadCommitted && r.partition.LastStable() != high {
		return false
	}
	return p.Offset >= high && p.Offset >= start && p.Offset <= r.partition.Log().End()
}

// readJob carries out one ReadRequest.
type readJob struct {
	s       *Set
	request ReadRequest
	watch   *watch

	remoteBytes int // that it has read from the object store, or is waiting for
}

// Serve reads from the partitions.
func (q ReadRequest) Serve(s *Set, from int, reply func([]ReadResult)) {
	j := &readJob{s: s, request: q, watch: s.watchFor(from, q)}
	forEach(s, q.Parts, (*ReadPart).PartitionKey, (*ReadPart).atEnd, reply, j.readPartition)
}

// watchFor returns the watch of a fetch, or nil if the request wants none.
func (s *Set) watchFor(from int, q ReadRequest) *watch {
	if !q.Watch {
		return nil
	}
	key := watchKey{from, q.Fetch}
	w := s.watches[key]
	if w == nil {
		w = &watch{machine: s.Machine, from: from, fetch: q.Fetch}
		s.watches[key] = w
	}
	w.fired = false
	return w
}

// Receive ends the watch of a fetch.
func (u StopWatching) Receive(s *Set, from int) {
	key := watchKey{from, u.Fetch}
	w := s.watches[key]
	if w == nil {
		return
	}
	delete(s.watches, key)
	w.fired = true
	for _, k := range u.Keys {
		if r := s.Get(k); r != nil {
			r.partition.Unwatch(w)
		}
	}
}

// readPartition reads from one partition.
func (j *readJob) readPartition(p *ReadPart, r *Replica, err error, res *ReadResult, finish func()) {
	res.HighWatermark, res.LastStable, res.LogStart = -1, -1, -1
	if w := j.watch; w != nil && r != nil && !w.fired {
		r.Watch(w, j.request.Reader.IsFollower())
	}
	if err == nil {
		err = j.check(r, p)
	}
	if err == nil && j.request.Reader.IsFollower() {
		j.readFollower(p, r, res, finish)
		return
	}
	if err != nil {
		res.Code = ErrorCode(err)
		finish()
		return
	}
	res.HighWatermark = r.partition.HighWatermark()
	res.LastStable = r.partition.LastStable()
	res.LogStart = r.logStartFor(&j.request.Reader)
	if j.request.Reader.ReplicaID == repairReplicaID && res.describeDamage(r, &j.request.Reader, p.Offset) {
		finish()
		return
	}
	res.PreferredReplica, res.HasPreferred = j.s.shard.preferredReadReplica(r.partition, &j.request.Reader, p.Offset)
	if res.HasPreferred || res.setDivergence(r, p, &j.request.Reader) {
		finish()
		return
	}
	limit := res.HighWatermark
	switch {
	case j.request.Reader.ReplicaID == repairReplicaID:
		limit = r.partition.Log().Durable()
	case j.request.Reader.ReadCommitted:
		limit = res.LastStable
	}
	if j.mayBeRemote(p, r) {
		j.readBeforeLocal(p, r, limit, res, finish)
		return
	}
	j.read(p, r, limit, res, finish)
}

// readFollower serves a replica, whose offset counts as an acknowledgement.
func (j *readJob) readFollower(p *ReadPart, r *Replica, res *ReadResult, finish func()) {
	r.s.replicas.changes.add(r)
	v, err := r.partition.Leader().HandleFetch(j.s.Now, p.followerFetch(&j.request.Reader))
	j.s.active.addIfNeeded(r)
	res.Code = ErrorCode(err)
	res.HighWatermark, res.LastStable, res.LogStart = v.HighWatermark, v.LastStable, v.LogStart
	if v.Stuck {
		r.Verify(p.Offset)
	}
	// With racks, consumers read from followers, and wait for the high watermark there.
	res.HighWatermarkChanged = v.HighWatermarkChanged && j.s.shard.isRackAware()
	res.Producers = v.Producers
	if v.Diverged || err == kerr.OffsetOutOfRange {
		res.Diverged, res.Epoch, res.End = true, v.Epoch, v.End
	}
	if err != nil || v.Diverged {
		finish()
		return
	}
	if p.Offset < r.partition.Log().Compacted() {
		r.KeepTombstones() // otherwise the follower would have to begin again
	}
	if !r.isThrottled(r.topic.config.LeaderThrottled, j.request.Reader.ReplicaID) {
		j.read(p, r, v.Limit, res, finish)
		return
	}
	if j.s.leaderThrottle.isExceeded() {
		finish()
		return
	}
	j.read(p, r, v.Limit, res, func() {
		j.s.leaderThrottle.count(res.Slice.Size)
		finish()
	})
}

// check returns why the reader is not served, or nil.
func (j *readJob) check(r *Replica, p *ReadPart) error {
	switch {
	case p.MaxBytes < 0 || j.request.MaxBytes < 0:
		return kerr.UnknownServerError // as Kafka
	case j.request.Reader.IsFollower():
		return nil // HandleFetch checks it
	}
	return checkReader(r, &j.request.Reader, p.LeaderEpoch)
}

// setDivergence compares the last epoch of a consumer with the log, and reports whether they
// diverge. The result then says where (KIP-595). It also reports true if the object store has to tell, and has not.
func (res *ReadResult) setDivergence(r *Replica, p *ReadPart, reader *Reader) bool {
	if p.LastEpoch < 0 {
		return false
	}
	epoch, end, isExact := r.epochEnd(p.LastEpoch)
	if !isExact && reader.IsConsumer() {
		var err error
		epoch, end, err = r.s.tiering.logOf(r, r.remote, nil).EpochEnd(p.LastEpoch)
		if err != nil {
			res.setRemoteError(r, p, err)
			return true
		}
	}
	if epoch < 0 || end < 0 {
		*res = ReadResult{Code: kerr.OffsetOutOfRange.Code, HighWatermark: -1, LastStable: -1, LogStart: -1}
		return true
	}
	if epoch < p.LastEpoch || end < p.Offset {
		res.Diverged, res.Epoch, res.End = true, epoch, end
	}
	return res.Diverged
}

// read reads records before end, from memory if possible.
func (j *readJob) read(p *ReadPart, r *Replica, end int64, res *ReadResult, finish func()) {
	if j.request.Reader.ReadCommitted {
		limit, err := r.partition.Log().Reader().CommittedLimit(p.Offset, end)
		if err != nil {
			res.setSlice(storage.Slice{}, err)
			finish()
			return
		}
		end = limit
	}
	maxBytes := min(p.MaxBytes, j.request.MaxBytes)
	slice, ok, err := r.partition.Log().Reader().Read(p.Offset, maxBytes, end, j.request.MinOne)
	if (!ok && err == nil) || (slice.BeginsEmpty() && j.request.Reader.IsConsumer()) {
		j.readFromDisk(p, r, end, res, finish)
		return
	}
	res.setSlice(slice, err)
	if err == nil {
		j.describeSlice(p.Offset, r, end, res)
	}
	finish()
}

// describeSlice sets what the reader has to know about the records. It must be called in the step in
// which the records were found: the log may change after it.
func (j *readJob) describeSlice(from int64, r *Replica, end int64, res *ReadResult) {
	if j.request.Reader.IsFollower() {
		res.PurgeID = r.partition.Log().PurgeID(from)
	}
	if j.request.Reader.ReadCommitted {
		res.Aborted = r.partition.Log().Reader().AbortedTransactions(from, end, &res.Slice)
	}
}

// readFromDisk reads records whose position has to be looked up in files.
func (j *readJob) readFromDisk(p *ReadPart, r *Replica, end int64, res *ReadResult, finish func()) {
	var slice storage.Slice
	epoch := r.partition.State().LeaderEpoch
	from := p.Offset
	r.readLog(func(t *env.Task) (err error) {
		maxBytes := min(p.MaxBytes, j.request.MaxBytes)
		if j.request.Reader.IsConsumer() {
			slice, from, err = r.log.Reader().ReadSkippingEmpty(t, from, maxBytes, end, j.request.MinOne)
		} else {
			slice, err = r.log.Reader().ReadSlow(t, from, maxBytes, end, j.request.MinOne)
		}
		return err
	}, func(err error) {
		if err == nil && r.partition.State().LeaderEpoch != epoch {
			err = kerr.NotLeaderForPartition // the log may have been truncated since
		}
		if _, isDeleted := errors.AsType[*storage.OffsetError](err); isDeleted && j.mayBeRemote(p, r) {
			res.LogStart = r.logStart()
			j.readBeforeLocal(p, r, end, res, finish) // the records have left the disk during the read
			return
		}
		var corrupt *segment.CorruptError
		if errors.As(err, &corrupt) {
			r.Verify(from)
		}
		res.setSlice(slice, err)
		if err == nil {
			j.describeSlice(from, r, end, res)
		}
		finish()
	})
}

// setSlice sets the records of the result, or the error.
func (res *ReadResult) setSlice(slice storage.Slice, err error) {
	if err != nil {
		res.Code = ErrorCode(err)
		res.HighWatermark, res.LastStable, res.LogStart = -1, -1, -1
		return
	}
	res.Slice = slice
}
