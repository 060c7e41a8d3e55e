package broker

// Fetch, key 1, versions 4 to 18. Topics are named up to version 12 and have ids from 13 on.
//
// A fetch session (KIP-227) belongs to the shard that is encoded in its id. A fetch waits until there
// are enough records, an error, or the time is up. The first batch is returned whole, however large
// (KIP-74). Records are sent as ranges of files and never copied here. From version 11 on consumers
// can read from followers (KIP-392).

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/replicas"
	"odradek/node/wire"
)

func init() { addHandler((*shard).handleFetch) }

// handleFetch sends a Fetch request to the shard of its session.
func (s *shard) handleFetch(k *call, req *kmsg.FetchRequest) {
	id, to := s.fetches.nextID(), s.fetches.sessionShard(req)
	k.onDisconnect = append(k.onDisconnect, func() { s.SendMessage(to, cancelFetch{id}) })
	if req.ReplicaState.ID >= 0 {
		k.endWait = func() { s.SendMessage(to, endFetchWait{id}) }
	}
	if s.conns.fetchMemory.isScarce() {
		req.MaxWaitMillis = min(req.MaxWaitMillis, maxScarceWaitMillis)
	}
	isThrottled := k.conn.throttle != nil && k.conn.throttle.limitFetch(req)
	q := fetchRequest{
		ID: id, Req: req, Listener: k.conn.listener, From: k.checkedSender(), Payer: k.client(),
		IsThrottled: isThrottled,
	}
	machine.SendPeerRequest(s.fetches, to, s.image.Version(), q, k.replyFetch)
}

// replyFetch sends the response with its records.
func (k *call) replyFetch(a fetchResponse) {
	a.resp.SetVersion(k.req.Version)
	k.cluster().addFetchLeaders(a.resp)
	k.conns.errors.add(a.resp)
	sizes, total := make([]int, len(a.slices)), 0
	for i := range a.slices {
		sizes[i] = a.slices[i].Size
		total += sizes[i]
	}
	if t := k.conn.throttle; t != nil {
		t.chargeFetch(a.resp, total)
	}
	var parts []env.Part
	for _, p := range wire.AppendFetch(nil, k.req.CorrelationID, a.resp, sizes) {
		if p.Range < 0 {
			parts = append(parts, env.Part{Bytes: p.Bytes})
		} else {
			parts = append(parts, a.slices[p.Range].Parts...)
		}
	}
	k.replyParts(parts)
}

// readerOf returns who sent a Fetch request. From version 11 on consumers say their racks, and can
// read from followers.
func readerOf(req *kmsg.FetchRequest, listener string) replicas.Reader {
	r := replicas.Reader{ReplicaID: req.ReplicaID, BrokerEpoch: -1, ReadCommitted: req.IsolationLevel == 1}
	if req.Version >= 15 {
		r.ReplicaID, r.BrokerEpoch = req.ReplicaState.ID, req.ReplicaState.Epoch
	}
	if req.Version >= 11 {
		r.AllowFollower, r.Rack, r.Listener = true, req.Rack, listener
	}
	return r
}
