package delivery

import (
	"slices"

	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/share"
)

// acquireRequest acquires records from partitions of a shard, in their order, until the budget is spent. The call
// enters the queue of each partition that leaves some of the budget.
type acquireRequest struct {
	Call   callID
	Group  string
	Holder share.Holder
	Owner  string // of the session; see limit.Client
	Keys   []meta.PartitionKey
	Budget share.Budget
}

// acquireResponse has the partitions with records or errors, and the rest of the budget.
type acquireResponse struct {
	Results []Result
	Budget  share.Budget
}

// maxReads bounds the reads of a visit in one partition, which may have gigabytes of aborted records.
const maxReads = 32

// visit carries out an acquireRequest.
type visit struct {
	acquireRequest // Keys are the remaining ones
	all            *Partitions
	reply          func(acquireResponse)

	results []Result
	current Result // of Keys[0]
	reads   int    // in Keys[0]
	bytes   int    // of the acquired batches, as they are stored
	indexed int    // bytes of the indexes that it has built
}

// Serve acquires the records. It waits for the disk, but neither for coordinators nor for the object store.
func (q acquireRequest) Serve(ps *Partitions, _ int, reply func(acquireResponse)) {
	v := &visit{acquireRequest: q, all: ps, reply: reply}
	v.proceed()
}

// proceed goes on until it has to wait for a read, or for excerpts.
func (v *visit) proceed() {
	for len(v.Keys) > 0 && !v.Budget.IsSpent() {
		r := &v.current
		r.Key = v.Keys[0]
		if r.FetchCode == 0 {
			r.FetchCode = v.all.checkReplica(r.Key)
		}
		if r.FetchCode == 0 && !v.acquire() {
			return
		}
		if r.FetchCode == 0 && slices.ContainsFunc(r.Batches, v.mayTrim) {
			v.trim(v.all.leaders[r.Key][v.Group])
			return
		}
		v.endPartition()
	}
	v.all.visitBytes -= v.bytes
	v.reply(acquireResponse{v.results, v.Budget})
}

// endPartition adds the current result to the response, unless it is empty.
func (v *visit) endPartition() {
	if r := &v.current; r.FetchCode != 0 || len(r.Ranges) > 0 {
		v.results = append(v.results, *r)
		v.all.countRead(r)
	}
	v.current, v.reads, v.Keys = Result{}, 0, v.Keys[1:]
}

// acquire takes records from the current partition. It reports false if a read calls proceed later.
func (v *visit) acquire() bool {
	key := leaderKey{v.Group, v.current.Key}
	l := v.all.get(key)
	if l == nil {
		l = v.all.startLeader(key)
	}
	l.owner = v.Owner
	l.addHolder(v.Holder)
	if l.canAcquire() {
		bytesLeft := v.Budget.Bytes
		d, missing := l.state.Acquire(v.all.Now.Mono, v.Holder, &v.Budget, l.log())
		v.current.Delivery = v.current.Merge(d)
		v.countBytes(bytesLeft - v.Budget.Bytes)
		l.countRecords()
		l.Changed()
		if missing >= 0 && v.reads < maxReads && !v.Budget.IsSpent() {
			v.reads++
			l.read(missing, func(err error) { v.readDone(l, err) })
			return false
		}
	}
	if !v.Budget.IsSpent() && !slices.Contains(l.queue, v.Call) {
		l.queue = append(l.queue, v.Call)
		l.replica.Watch(l, false)
	}
	return true
}

func (v *visit) readDone(l *leader, err error) {
	switch {
	case l.scope.HasEnded():
		v.current.Delivery = share.Delivery{} // its locks have ended
	case len(v.current.Ranges) == 0:
		v.current.FetchCode = replicas.ErrorCode(err)
	}
	v.proceed()
}
