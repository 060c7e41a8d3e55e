package replicas

import (
	"cmp"
	"encoding/binary"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/wire"
)

// fetcher fetches from one other node, for the partitions of this shard that the node leads
// (Kafka's ReplicaFetcherThread). It has a connection of its own:
//
//	replicas with news -> Fetch -> response -> append -> sync of all -> replicas with news ...
//
// All records of a response are synced before the next fetch, because the offset of a fetch
// acknowledges them. The cost of a fetch depends on the partitions that changed, not on all that
// are followed: the leader knows the others from the fetch session.
type fetcher struct {
	shard         *shard
	loader        *loader
	throttle      *throttle
	node          int32 // broker id of the leader
	link          *machine.Link
	replicas      []*Replica // that follow the node
	queue         []*Replica // replicas whose next fetch may have changed
	session       fetchSession
	frame         fetchedFrame
	firstReplica  int  // index of the first replica in the next full request
	scheduled     bool // wake is called at the end of the step
	inFlight      bool // a fetch has no response yet
	longPollEnded bool // the leader was asked to respond at once to the fetch in flight
	backingOff    bool // after an error
	throttleRetry bool // a timer for throttled replicas is set
	failures      int  // failed fetches in a row
}

// The pause after an error doubles with each failure, from minFetchBackoff to
// replica.fetch.backoff.ms.
const (
	minFetchBackoff = 20 * time.Millisecond
	fetchTimeout    = 30 * time.Second // replica.socket.timeout.ms
)

// ProducersTag is a tagged field in Fetch responses to replicas of this implementation: the state
// of producers whose records are deleted. A replica that begins again needs it. Others ignore it.
const ProducersTag = 20000

// PurgeTag is another such field: the storage.Log.PurgeID of the records, in 8 bytes, unless it is 0.
const PurgeTag = 20001

// add starts to fetch for a replica.
func (f *fetcher) add(r *Replica) {
	r.fetching.fetcher, r.fetching.index = f, len(f.replicas)
	r.fetching.pauseUntil, r.fetching.failures = 0, 0 // the timer that ends a pause belongs to the old fetcher
	f.replicas = append(f.replicas, r)
	f.schedule(r)
}

// remove stops fetching for a replica.
func (f *fetcher) remove(r *Replica) {
	last := len(f.replicas) - 1
	f.replicas[r.fetching.index] = f.replicas[last]
	f.replicas[r.fetching.index].fetching.index = r.fetching.index
	f.replicas[last] = nil
	f.replicas = f.replicas[:last]
	f.session.remove(r.key)
	r.fetching.fetcher, r.fetching.queued, r.fetching.mustRefetch = nil, false, false
	f.scheduleWake() // the next fetch may have waited for the sync of this replica
}

// enqueue includes a replica in the queue for the next request.
func (f *fetcher) enqueue(r *Replica) {
	if r.fetching.fetcher == f && !r.fetching.queued {
		r.fetching.queued = true
		f.queue = append(f.queue, r)
	}
}

// schedule enqueues a replica and calls wake at the end of the step.
func (f *fetcher) schedule(r *Replica) {
	f.enqueue(r)
	f.scheduleWake()
}

// wakeFetcher is the message of a shard to itself that calls wake at the end of the step.
type wakeFetcher struct{ f *fetcher }

// Receive calls wake.
func (m wakeFetcher) Receive(*machine.Machine, int) { m.f.wake() }

// scheduleWake calls wake at the end of the step.
func (f *fetcher) scheduleWake() {
	if !f.scheduled {
		f.scheduled = true
		f.shard.SendMessage(f.shard.Index, wakeFetcher{f})
	}
}

// wake sends the next fetch, unless one is in flight or records of the last one are not synced.
func (f *fetcher) wake() {
	f.scheduled = false
	if f.inFlight && !f.longPollEnded {
		f.endLongPoll()
	}
	if f.inFlight || f.backingOff || f.shard.stopping {
		return
	}
	if f.session.id == wire.NoFetchSession {
		f.enqueueAll()
	}
	isSynced := f.updateSession()
	if isSynced && len(f.session.parts) == 0 {
		f.frame.reset(nil)
	}
	if isSynced && len(f.session.parts) > 0 {
		f.link.Reuse(f.frame.take())
		f.send()
	}
}

// enqueueAll begins a new session with all replicas. Each time another replica comes first.
func (f *fetcher) enqueueAll() {
	f.session.reset()
	f.queue = f.queue[:0]
	for i := range f.replicas {
		r := f.replicas[(f.firstReplica+i)%len(f.replicas)]
		r.fetching.queued = true
		f.queue = append(f.queue, r)
	}
	f.firstReplica++
}

// updateSession updates the fetch session with the next fetches of the queued replicas. It returns
// false if records of one of them have to be synced first; FetchReady is called then.
func (f *fetcher) updateSession() bool {
	fetches := make([]partitionFetch, 0, len(f.queue))
	for i, r := range f.queue {
		if r.fetching.fetcher != f || !r.fetching.queued {
			continue
		}
		w := f.nextFetch(r)
		hasUnsynced := r.state.isOpen() && r.log.AckLimit() < r.log.End()
		if !w.canFetch && hasUnsynced && !w.paused {
			f.queue[0], f.queue[i] = r, f.queue[0] // check it first the next time
			return false
		}
		fetches = append(fetches, w)
	}
	f.queue = f.queue[:0]
	for i := range fetches {
		r := fetches[i].replica
		r.fetching.queued = false
		f.session.update(&fetches[i])
		if f.isThrottled(r) { // the throttle may end at any time
			f.enqueue(r)
		}
	}
	return true
}

// nextFetch returns what a replica fetches next.
func (f *fetcher) nextFetch(r *Replica) partitionFetch {
	w := partitionFetch{replica: r, paused: true}
	isOpening := (r.log == nil && len(r.loadWaiters) > 0) || r.jobs.has(jobSwitchDir)
	switch {
	case f.isPaused(r) || isOpening:
	case !r.fetching.isCaughtUp && f.isThrottled(r) && f.throttle.isExceeded():
		f.retryThrottled()
	default:
		w.paused = false
		w.fetch, w.canFetch = r.partition.Follower().NextFetch()
	}
	return w
}

// isPaused reports whether a replica waits after an error, for space on its disk, for a checkpoint, or for the removal
// of its loss flag.
func (f *fetcher) isPaused(r *Replica) bool {
	return f.shard.Now.Mono < r.fetching.pauseUntil || r.fetching.isSaving || r.partition.Loss().IsFlagged()
}

// pauseIfBehind pauses a replica that has too many new segments, until a checkpoint has saved them.
func pauseIfBehind(r *Replica) {
	if r.fetching.isSaving || !r.s.checkpointer.isBehind(r) {
		return
	}
	r.fetching.isSaving = true
	r.readLog(func(t *env.Task) error { return r.s.checkpointer.catchUp(t, r) }, func(error) {
		r.fetching.isSaving = false
		if f := r.fetching.fetcher; f != nil { // the leader may have changed
			f.schedule(r)
		}
	})
}

// send sends the next request and handles its response.
func (f *fetcher) send() {
	req := f.request()
	maxBytes := f.shard.staticConfig.Int(config.ReplicaFetchMaxBytes)
	f.session.fill(req, int32(maxBytes))
	if req.SessionID == wire.NoFetchSession {
		f.shard.nameIncarnation(req, f.node)
	}
	f.inFlight, f.longPollEnded = true, false
	f.link.Request(req, cmp.Or(f.shard.Out.Knobs.FetchTimeout, fetchTimeout), func(resp kmsg.Response, err error) {
		f.inFlight = false
		if err != nil {
			f.session.reset()
			f.pause()
			return
		}
		got := resp.(*kmsg.FetchResponse)
		switch {
		case !f.session.handle(got):
			f.wake()
		case got.ErrorCode != 0:
			f.session.reset()
			f.pause()
		default:
			f.failures = 0
			f.frame.reset(f.link.Frame())
			f.handle(got)
			f.wake()
		}
	})
}

// minFetchWaitMs replaces lower values of replica.fetch.wait.max.ms.
const minFetchWaitMs = 10

// request returns a Fetch request without partitions.
func (f *fetcher) request() *kmsg.FetchRequest {
	c := f.shard.staticConfig
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID = 17, -1
	req.ReplicaState.ID = c.NodeID
	req.ReplicaState.Epoch, _ = f.shard.brokerStatus(c.NodeID)
	// With less, the leader would respond at once, and idle nodes would exchange fetches without a pause.
	req.MaxWaitMillis = max(int32(c.Int(config.ReplicaFetchWaitMaxMs)), minFetchWaitMs)
	req.MinBytes = max(int32(c.Int(config.ReplicaFetchMinBytes)), 1)
	req.MaxBytes = int32(c.Int(config.ReplicaFetchResponseMaxBytes))
	return req
}

// handle passes the partitions of a response to their replicas.
func (f *fetcher) handle(resp *kmsg.FetchResponse) {
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			x := &t.Partitions[j]
			key := meta.PartitionKey{Topic: t.TopicID, Index: x.Partition}
			if w := f.session.parts[key]; w != nil && !w.replica.state.isRemoved() {
				f.handlePartition(w, x)
			}
		}
	}
}

// canHandle reports whether a replica can handle a response now. If the response has something for
// a closed log, the log is opened and the replica fetches again.
func (f *fetcher) canHandle(w *partitionFetch, a *partition.Response) bool {
	r := w.replica
	if r.log != nil || (r.isClosed() && r.partition.Follower().IsUnchangedBy(a)) {
		return true
	}
	r.partition.Follower().NoteLeaderStart(w.fetch, a)
	if r.isClosed() {
		f.loader.reopen(r)
	}
	f.session.remove(r.key)
	r.fetching.mustRefetch = true
	return false
}

// handlePartition passes a response to a replica, and pauses the replica after an error.
func (f *fetcher) handlePartition(w *partitionFetch, x *kmsg.FetchResponseTopicPartition) {
	r := w.replica
	response := partition.Response{
		Err: kerr.ErrorForCode(x.ErrorCode), HighWatermark: x.HighWatermark, LogStart: x.LogStartOffset,
		Epoch: x.DivergingEpoch.Epoch, End: x.DivergingEpoch.EndOffset, Records: x.RecordBatches,
	}
	x.UnknownTags.Each(func(key uint32, value []byte) {
		switch {
		case key == ProducersTag:
			response.Producers = value
			f.frame.reset(nil) // a restart of the log may keep them
		case key == PurgeTag && len(value) == 8:
			response.PurgeID = binary.BigEndian.Uint64(value)
		}
	})
	if f.isThrottled(r) {
		f.throttle.count(len(x.RecordBatches))
	}
	if len(x.RecordBatches) > 0 && f.shard.isAdding(r.key, f.shard.nodeID()) {
		f.shard.reassignedBytes.in += int64(len(x.RecordBatches))
	}
	response.Diverged = x.ErrorCode == 0 && x.DivergingEpoch.EndOffset >= 0
	if r.IsFull() {
		f.skipRecords(w, &response)
	}
	if !f.canHandle(w, &response) {
		return
	}
	r.fetching.mustRefetch = false
	r.s.replicas.changes.add(r)
	f.frame.lendTo(r.log)
	err := r.partition.Follower().HandleResponse(f.shard.Now, w.fetch, response, f.shard.Out)
	r.fetching.isCaughtUp = err == nil && r.partition.Log().End() >= x.HighWatermark
	f.enqueue(r)
	if err == partition.ErrMustLeaveISR {
		r.reportLoss()
	}
	if r.log != nil && r.log.NeedsSync() {
		r.scheduleSync()
	}
	if len(response.Records) > 0 {
		pauseIfBehind(r)
	}
	switch {
	case err == nil:
		r.fetching.failures = 0
		return
	case err == partition.ErrStaleResponse:
		return
	case !isTemporary(err) && r.fetching.failures%fetchLogInterval == 0:
		f.shard.Out.Logf(env.Warn, "%s: a fetch from leader %d failed: %v. It is repeated", r.files.name, f.node, err)
	}
	r.fetching.pauseUntil = f.shard.Now.Mono + f.backoff(r.fetching.failures)
	r.fetching.failures++
	r.errors.fetch = err
	f.shard.After(f.backoff(r.fetching.failures), func() { f.schedule(r) })
}

// fullDiskPause is the time between the fetches of a replica that has no room for the leader's records.
const fullDiskPause = 500 * time.Millisecond

// skipRecords removes the records from a response for a replica on a full disk. The replica still fetches now and
// then, to delete what the leader has deleted.
func (f *fetcher) skipRecords(w *partitionFetch, a *partition.Response) {
	if len(a.Records) == 0 && a.HighWatermark <= w.fetch.Offset {
		return
	}
	r := w.replica
	pause := cmp.Or(f.shard.Out.Knobs.FullDiskPause, fullDiskPause)
	a.Records, r.fetching.pauseUntil = nil, f.shard.Now.Mono+pause
	f.enqueue(r)
	f.shard.After(pause, func() { f.schedule(r) })
}

// fetchLogInterval is how many failed fetches of a partition in a row are logged as one.
const fetchLogInterval = 100

// isTemporary reports whether an error ends by itself when both nodes have the same metadata.
func isTemporary(err error) bool {
	return err == kerr.NotLeaderForPartition || err == kerr.FencedLeaderEpoch || err == kerr.UnknownLeaderEpoch ||
		err == kerr.UnknownTopicID || err == kerr.UnknownTopicOrPartition
}

// pause waits before the next fetch, because the last one failed.
func (f *fetcher) pause() {
	f.backingOff = true
	f.shard.After(f.backoff(f.failures), func() {
		f.backingOff = false
		f.wake()
	})
	f.failures++
}

// backoff returns the pause after a number of failures in a row.
func (f *fetcher) backoff(failures int) time.Duration {
	limit := max(f.shard.staticConfig.Duration(config.ReplicaFetchBackoffMs), minFetchBackoff)
	return min(minFetchBackoff<<min(failures, 10), limit)
}
