package replicas

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/producers"
	"odradek/node/tier"
)

// logStart returns the first offset that clients can read, in either tier.
func (r *Replica) logStart() int64 {
	local := r.partition.Log().Start()
	switch {
	case r.remote.Kind != meta.Tiered:
		return local
	case r.remote.HasRecords():
		return min(r.remote.Start, r.partition.HighWatermark())
	}
	return max(local, min(r.remote.Start, r.partition.HighWatermark()))
}

// logStartFor returns the start of the log as a reader sees it: replicas know only the local part.
func (r *Replica) logStartFor(reader *Reader) int64 {
	if reader.IsConsumer() {
		return r.logStart()
	}
	return r.partition.Log().Start()
}

// RemoteFetchWait returns for how long a fetch without records waits for the object store at least.
func (s *Set) RemoteFetchWait() time.Duration {
	return s.shard.config.Duration(config.RemoteFetchMaxWaitMs)
}

// mayBeRemote reports whether a reader has to be served by readBeforeLocal.
func (j *readJob) mayBeRemote(p *ReadPart, r *Replica) bool {
	return j.request.Reader.IsConsumer() && p.Offset < max(r.logStart(), r.partition.Log().Start())
}

// readBeforeLocal serves a consumer whose offset is deleted, or not in the local log.
func (j *readJob) readBeforeLocal(p *ReadPart, r *Replica, limit int64, res *ReadResult, finish func()) {
	switch {
	case p.Offset >= res.LogStart && p.Offset < r.remote.End():
		j.readRemote(p, r, limit, res)
	case !r.partition.Leads() && r.s.shard.staticConfig.HasStore():
		res.setSlice(storage.Slice{}, kerr.NotLeaderForPartition) // this node may not know of an upload yet
	case p.Offset < res.LogStart:
		res.setSlice(storage.Slice{}, kerr.OffsetOutOfRange)
	default: // the records between the tiers are lost
		next := *p
		next.Offset = r.log.Start()
		j.read(&next, r, limit, res, finish)
		return
	}
	finish()
}

// readRemote returns records that the cache has. Otherwise they are loaded, and the fetch is woken then. So the other
// partitions of the request never wait for the store.
func (j *readJob) readRemote(p *ReadPart, r *Replica, limit int64, res *ReadResult) {
	x, maxBytes := j.s.tiering, min(p.MaxBytes, j.request.MaxBytes)
	res.IsRemote = true
	if (j.remoteBytes > 0 && j.remoteBytes >= j.request.MaxBytes) || x.fetchThrottle.isExceeded() {
		return
	}
	l := x.logOf(r, r.remote, nil)
	records, err := l.Read(p.Offset, limit)
	if errors.Is(err, tier.ErrPending) {
		j.remoteBytes += min(maxBytes, tier.BlockBytes)
	}
	if len(records.Batches) == 0 {
		res.setRemoteError(r, p, err)
		return
	}
	first := record.Batch(records.Batches).Length()
	size := min(len(records.Batches), maxBytes)
	if j.request.MinOne {
		size = max(size, first)
	}
	res.Slice = storage.Slice{Parts: []env.Part{{Bytes: records.Batches[:size]}}, Size: size, FirstBatchSize: first}
	for _, a := range records.Aborted {
		aborted := producers.EndedTransaction{ProducerID: a.ProducerID, FirstOffset: a.FirstOffset, Marker: a.Marker}
		res.Aborted = append(res.Aborted, aborted)
	}
	j.remoteBytes += size
	x.fetchThrottle.count(size)
	if records.IsAtBlock {
		l.ReadAhead(records.End, r.partition.Log().Start(), tier.MaxReadAhead/len(j.request.Parts))
	}
}

// setRemoteError sets the result of a read for which the store has given nothing. err may be nil.
func (res *ReadResult) setRemoteError(r *Replica, p *ReadPart, err error) {
	res.IsRemote = true
	if err != nil && !errors.Is(err, tier.ErrPending) {
		r.s.tiering.readWarnings.add(r, fmt.Errorf("offset %d cannot be read from the store: %w", p.Offset, err))
		res.setSlice(storage.Slice{}, kerr.KafkaStorageError)
	}
}

// lookUp runs a lookup that waits for the store. Its error is one for the client.
func (x *tiering) lookUp(t *env.Task, r *Replica, lookup func(*tier.Log) error) error {
	l := x.logOf(r, r.remote, t)
	l.Deadline = t.Now().Mono + x.shard.config.Duration(config.RemoteListOffsetsRequestTimeoutMs)
	err := lookup(l)
	if err == nil || errors.Is(err, env.ErrCancelled) {
		return err
	}
	x.readWarnings.add(r, fmt.Errorf("a lookup in the store has failed: %w", err))
	if errors.Is(err, tier.ErrDeadline) {
		return kerr.RequestTimedOut
	}
	return kerr.KafkaStorageError
}

// searchTime returns the better one of a match in the local log, and one in the remote log. The local search
// comes first, so that no record is missed that leaves the disk in the meantime.
func (x *tiering) searchTime(t *env.Task, r *Replica, timestamp, limit int64, local tier.Match) (tier.Match, error) {
	search := tier.TimeSearch{
		Offsets:   record.Range{From: r.logStart(), To: min(r.log.Start(), limit)},
		Timestamp: timestamp, WantsLatest: timestamp == MaxTimestampOffset, Best: local, Pacer: r.s.pacer,
	}
	switch {
	case local.Offset >= 0 && local.Offset < search.Offsets.From && local.Offset >= r.log.Start():
		return local, kerr.OffsetNotAvailable // the local log is about to follow a deletion
	case search.Offsets.From >= search.Offsets.To:
		return local, nil
	}
	err := x.lookUp(t, r, search.Run)
	return search.Best, err
}

// epochEnd is epochs.Cache.EndOffset for both tiers. If isExact is false, the epoch may end earlier: the store knows.
func (r *Replica) epochEnd(epoch int32) (found int32, end int64, isExact bool) {
	l := r.partition.Log()
	found, end = l.Epochs().EndOffset(epoch, l.End())
	if end < 0 || !r.remote.HasTiered() || r.remote.Start >= l.Start() || epoch >= l.Epochs().Entries()[0].Epoch {
		return found, end, true
	}
	last := r.remote.List.LastEpoch
	return min(epoch, last), end, epoch >= last
}

// findTierBoundary sets the result of ListOffsets for the last uploaded offset, or the first one after it.
func (r *Replica) findTierBoundary(timestamp int64, res *OffsetsResult) {
	l := r.partition.Log()
	switch {
	case timestamp == LatestTieredOffset && r.remote.HasTiered():
		res.Offset, res.Epoch = r.remote.End()-1, r.remote.List.LastEpoch
	case timestamp == LatestTieredOffset || r.topic.remoteKind() != meta.Tiered:
	case !r.remote.HasTiered():
		res.Offset, res.Epoch = r.logStart(), l.Epochs().EpochAt(r.logStart())
	case r.uploadStart() < l.End():
		res.Offset, res.Epoch = r.uploadStart(), l.Epochs().EpochAt(r.uploadStart())
	}
}

// timestampAt returns the timestamp of the batch at an offset for the lag of a group. It does not wait: until
// the batch is in the cache, the result is record.NoTimestamp.
func (x *tiering) timestampAt(r *Replica, offset int64) int64 {
	records, _ := x.logOf(r, r.remote, nil).Read(offset, r.remote.End())
	if len(records.Batches) == 0 {
		return record.NoTimestamp
	}
	return record.Batch(records.Batches).MaxTimestamp()
}
