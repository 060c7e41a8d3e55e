package logs

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// fetcher sends a consumer's Fetch requests to one node, one at a time. If the parameters say
// so it uses a fetch session (KIP-227).
type fetcher struct {
	*Consumer
	node           int
	session        int32
	epoch          int32
	sessionOffsets []int64 // by partition: the fetch offset that the session has; -1: none
	sessionEpochs  []int32 // by partition: the leader epoch that the session has
	requested      []*Cursor
}

// resetSession starts a new fetch session with the next request.
func (p *fetcher) resetSession() {
	p.session, p.epoch = 0, 0
	for i := range p.sessionOffsets {
		p.sessionOffsets[i] = -1
	}
}

// step sends the next fetch, or ends if the consumer has finished.
func (p *fetcher) step() {
	switch {
	case p.Stopped && !p.stopsAtEnd:
		return
	case p.stopsAtEnd && p.reachedEnd():
		p.done()
		return
	}
	p.fetch()
}

func (p *fetcher) schedule(after time.Duration) { p.World.After(after, p.step) }

// fetch sends a Fetch request for the partitions that the node leads.
func (p *fetcher) fetch() {
	req := p.request()
	p.requested = nil
	for i, x := range p.cursors {
		if x.failedIn == p {
			p.sessionOffsets[i], x.failedIn = -1, nil // what the session has for this partition was wrong
		}
		node, epoch, known := p.Client.Leader(x.Partition)
		switch {
		case known && node == p.node && !x.fetching && !x.Resetting:
			p.addPartition(req, i, epoch)
		case p.sessionOffsets[i] >= 0:
			p.sessionOffsets[i] = -1
			kafka.AddForgottenPartition(req, x.Partition)
		}
	}
	if len(p.requested) == 0 {
		p.schedule(p.World.RandomDuration(time.Millisecond, client.RetryAfter))
		return
	}
	p.Client.Send(p.node, req, false, p.handleResponse)
}

// request returns a Fetch request without partitions.
func (p *fetcher) request() *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.MinBytes = p.params.Version, p.params.MaxBytes, 1
	req.MaxWaitMillis = int32(p.params.MaxWait / time.Millisecond)
	req.SessionID, req.SessionEpoch = p.session, p.epoch
	if p.params.ReadCommitted {
		req.IsolationLevel = 1
	}
	if !p.params.FetchSessions {
		req.SessionID, req.SessionEpoch = 0, -1
	}
	return req
}

// addPartition adds a partition to a Fetch request. A partition that the session has with the
// same offset is left out of the request, but fetched as well.
func (p *fetcher) addPartition(req *kmsg.FetchRequest, i int, epoch int32) {
	x := p.cursors[i]
	p.seekSometimes(x)
	x.FetchID = p.History.InvokeFetch(p.process, p.Now(), x.ForChecker(),
		checker.Fetch{From: x.Position, Seek: x.Seeked, ReadCommitted: p.params.ReadCommitted})
	x.FetchSeeked, x.Seeked, x.fetching = x.Seeked, false, true
	p.requested = append(p.requested, x)
	if p.params.FetchSessions && p.epoch > 0 && p.sessionOffsets[i] == x.Position {
		x.FetchEpoch = p.sessionEpochs[i]
		return
	}
	if p.params.FetchSessions {
		p.sessionOffsets[i], p.sessionEpochs[i] = x.Position, epoch
	}
	x.FetchEpoch = epoch
	kafka.AddFetchPartition(req, x.Partition, x.Position, epoch, p.params.MaxPartitionBytes)
}

// handleResponse hands each partition of the response to the consumer.
func (p *fetcher) handleResponse(resp kmsg.Response, err error) {
	got, ok := resp.(*kmsg.FetchResponse)
	for _, x := range p.requested {
		x.fetching = false
	}
	if err != nil || !ok || got.ErrorCode != 0 {
		p.handleFailure(got, err)
		return
	}
	if p.params.FetchSessions {
		p.session = got.SessionID
		p.epoch++
		if p.session == 0 {
			p.resetSession()
		}
	}
	seen := map[*Cursor]bool{}
	for i := range got.Topics {
		for j := range got.Topics[i].Partitions {
			if x := p.cursorFor(&got.Topics[i], got.Topics[i].Partitions[j].Partition, got.Version); x != nil {
				seen[x] = true
				if !p.HandlePartition(x, &got.Topics[i].Partitions[j]) {
					x.failedIn = p
				}
			}
		}
	}
	for _, x := range p.requested {
		if !seen[x] {
			p.History.OKFetch(x.FetchID, p.Now(),
				checker.FetchResult{HighWatermark: checker.Unknown, LogStart: checker.Unknown})
		}
	}
	p.schedule(p.World.RandomDuration(0, p.params.Interval))
}

// handleFailure ends a fetch that failed as a whole. The next fetch starts a new session.
func (p *fetcher) handleFailure(resp *kmsg.FetchResponse, err error) {
	reason := "refused"
	if err != nil {
		reason = err.Error()
	} else if resp != nil {
		reason = kerr.ErrorForCode(resp.ErrorCode).Error()
	}
	for _, x := range p.requested {
		p.History.Fail(x.FetchID, p.Now(), reason)
		x.Seeked = x.Seeked || x.FetchSeeked
		p.Client.SetLeaderStale(x.Partition)
	}
	p.resetSession()
	p.schedule(p.World.RandomDuration(client.RetryAfter, 2*client.RetryAfter))
}

// cursorFor returns the cursor of a partition in a response; nil if it was not requested.
func (p *fetcher) cursorFor(t *kmsg.FetchResponseTopic, index int32, version int16) *Cursor {
	for _, x := range p.requested {
		if x.Index == index &&
			((version < 13 && x.Topic == t.Topic) || (version >= 13 && x.Partition.TopicID == t.TopicID)) {
			return x
		}
	}
	return nil
}
