package replicas

// A fetch without new records waits at the leader for up to replica.fetch.wait.max.ms. A partition
// that has just got this leader would have to wait for the response, and so would every produce
// with acks=all. So another request is sent behind the fetch, which ends the wait at the leader
// (see conn.endWait in package broker).
//
//	Fetch a, b --------------- long poll --x--> nothing
//	        c has this leader now --> ApiVersions --^     Fetch c

// endLongPoll ends the wait of the fetch in flight if the next one would request more.
func (f *fetcher) endLongPoll() {
	for _, r := range f.queue {
		if r.fetching.fetcher != f || !r.fetching.queued || f.isPaused(r) || f.isThrottled(r) {
			continue
		}
		if x, ok := r.partition.Follower().NextFetch(); ok && !f.session.covers(r, x) {
			f.longPollEnded = true
			f.link.Ping(fetchTimeout, func(error) {}) // a lost connection is reported to the fetch
			return
		}
	}
}
