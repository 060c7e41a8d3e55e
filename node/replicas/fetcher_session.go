package replicas

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/wire"
)

// fetchSession is the follower's side of a fetch session (KIP-227):
//
//	all partitions, epoch 0 -> id -> changed ones, epoch 1 -> changed ones, epoch 2 ...
//	      ^                                                        |
//	      +------ connection lost, or session unknown to leader ---+
//
// A partition of the session that a request does not name is fetched again at the same offset,
// which repeats its acknowledgement. So a partition that must not be fetched now is removed from
// the session.
type fetchSession struct {
	id      int32 // 0: no session
	epoch   int32 // of the next request
	parts   map[meta.PartitionKey]*partitionFetch
	changed []*partitionFetch   // to be named in the next request
	removed []meta.PartitionKey // to be removed by the next request
}

// partitionFetch is the next fetch of one replica.
type partitionFetch struct {
	replica       *Replica
	fetch         partition.Fetch
	canFetch      bool // false: the replica must not fetch now
	paused        bool // by a timer, a throttle, or because its log cannot take records
	inNextRequest bool // the next request names the partition
}

// reset ends the session; the next request begins another one.
func (f *fetchSession) reset() { *f = fetchSession{parts: map[meta.PartitionKey]*partitionFetch{}} }

// update sets the next fetch of a replica. The next request names the partition if the fetch has
// changed.
func (f *fetchSession) update(w *partitionFetch) {
	key := w.replica.key
	if !w.canFetch {
		f.remove(key)
		return
	}
	old := f.parts[key]
	w.inNextRequest = old == nil || old.inNextRequest || old.replica != w.replica || !old.fetch.Equal(w.fetch)
	if w.inNextRequest {
		f.changed = append(f.changed, w)
	}
	f.parts[key] = w
}

// covers reports whether the session has this fetch of a replica.
func (f *fetchSession) covers(r *Replica, x partition.Fetch) bool {
	w := f.parts[r.key]
	return w != nil && w.replica == r && w.fetch.Equal(x)
}

// remove removes a partition from the session.
func (f *fetchSession) remove(key meta.PartitionKey) {
	if f.parts[key] != nil {
		delete(f.parts, key)
		f.removed = append(f.removed, key)
	}
}

// fill adds to a request the partitions that changed and those that are removed.
func (f *fetchSession) fill(req *kmsg.FetchRequest, maxBytes int32) {
	req.SessionID, req.SessionEpoch = f.id, f.epoch
	for _, w := range f.changed {
		w.inNextRequest = false
		if f.parts[w.replica.key] == w { // not changed again since
			addPartition(req, w, maxBytes)
		}
	}
	for _, key := range f.removed {
		if f.parts[key] == nil && f.id != wire.NoFetchSession {
			addRemoved(req, key)
		}
	}
	f.changed, f.removed = nil, nil
}

// addRemoved adds a partition to those that a request removes from the session.
func addRemoved(req *kmsg.FetchRequest, key meta.PartitionKey) {
	if n := len(req.ForgottenTopics); n == 0 || req.ForgottenTopics[n-1].TopicID != key.Topic {
		req.ForgottenTopics = append(req.ForgottenTopics, kmsg.FetchRequestForgottenTopic{TopicID: key.Topic})
	}
	t := &req.ForgottenTopics[len(req.ForgottenTopics)-1]
	t.Partitions = append(t.Partitions, key.Index)
}

// addPartition adds the fetch of one partition to a request.
func addPartition(req *kmsg.FetchRequest, w *partitionFetch, maxBytes int32) {
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.CurrentLeaderEpoch = w.replica.key.Index, w.fetch.LeaderEpoch
	p.FetchOffset, p.LastFetchedEpoch, p.LogStartOffset = w.fetch.Offset, w.fetch.LastEpoch, w.fetch.LogStart
	p.PartitionMaxBytes = maxBytes
	if w.replica.IsFull() {
		p.PartitionMaxBytes = 1 // see skipRecords
	}
	if n := len(req.Topics); n == 0 || req.Topics[n-1].TopicID != w.replica.key.Topic {
		req.Topics = append(req.Topics, kmsg.FetchRequestTopic{TopicID: w.replica.key.Topic})
	}
	t := &req.Topics[len(req.Topics)-1]
	t.Partitions = append(t.Partitions, p)
}

// handle updates the session after a response. It returns false if the leader does not know the
// session; the next request then begins another one.
func (f *fetchSession) handle(resp *kmsg.FetchResponse) bool {
	switch resp.ErrorCode {
	case kerr.FetchSessionIDNotFound.Code, kerr.InvalidFetchSessionEpoch.Code, kerr.FetchSessionTopicIDError.Code:
		f.reset()
		return false
	}
	if resp.SessionID == wire.NoFetchSession { // the leader has no room for one: each request names all partitions
		*f = fetchSession{parts: f.parts} // needed to handle this response
		return true
	}
	f.id = resp.SessionID
	f.epoch++
	if f.epoch < 0 {
		f.epoch = 1
	}
	return true
}
