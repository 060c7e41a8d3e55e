package workload

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// fetcher sends a consumer's Fetch requests to one node, one at a time. If the parameters say
// so it uses a fetch session (KIP-227).
type fetcher struct {
	*consumer
	node           int
	session        int32
	epoch          int32
	sessionOffsets []int64 // by partition: the fetch offset that the session has; -1: none
	sessionEpochs  []int32 // by partition: the leader epoch that the session has
	requested      []*cursor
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
	case p.stopped && !p.stopsAtEnd:
		return
	case p.stopsAtEnd && p.reachedEnd():
		p.done()
		return
	}
	p.fetch()
}

func (p *fetcher) schedule(after time.Duration) { p.w.After(after, p.step) }

// fetch sends a Fetch request for the partitions that the node leads.
func (p *fetcher) fetch() {
	req := p.request()
	p.requested = nil
	for i, x := range p.cursors {
		if x.failedIn == p {
			p.sessionOffsets[i], x.failedIn = -1, nil // what the session has for this partition was wrong
		}
		node, epoch, known := p.client.leader(x.topicPartition)
		switch {
		case known && node == p.node && !x.fetching && !x.resetting:
			p.addPartition(req, i, epoch)
		case p.sessionOffsets[i] >= 0:
			p.sessionOffsets[i] = -1
			addForgottenPartition(req, x)
		}
	}
	if len(p.requested) == 0 {
		p.schedule(p.w.RandomDuration(time.Millisecond, retryAfter))
		return
	}
	p.client.send(p.node, req, false, p.handleResponse)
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
	x.fetchID = p.history.InvokeFetch(p.process, p.now(), x.forChecker(),
		checker.Fetch{From: x.position, Seek: x.seeked, ReadCommitted: p.params.ReadCommitted})
	x.fetchSeeked, x.seeked, x.fetching = x.seeked, false, true
	p.requested = append(p.requested, x)
	if p.params.FetchSessions && p.epoch > 0 && p.sessionOffsets[i] == x.position {
		x.fetchEpoch = p.sessionEpochs[i]
		return
	}
	if p.params.FetchSessions {
		p.sessionOffsets[i], p.sessionEpochs[i] = x.position, epoch
	}
	x.fetchEpoch = epoch
	addFetchPartition(req, x, epoch, p.params.MaxPartitionBytes)
}

// addFetchPartition adds a partition to a Fetch request.
func addFetchPartition(req *kmsg.FetchRequest, x *cursor, epoch int32, maxBytes int32) {
	part := kmsg.NewFetchRequestTopicPartition()
	part.Partition = x.index
	part.FetchOffset = x.position
	part.PartitionMaxBytes = maxBytes
	part.CurrentLeaderEpoch = epoch
	for i := range req.Topics {
		if req.Topics[i].Topic == x.topic {
			req.Topics[i].Partitions = append(req.Topics[i].Partitions, part)
			return
		}
	}
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID = x.topic, x.topicPartition.topicID
	t.Partitions = append(t.Partitions, part)
	req.Topics = append(req.Topics, t)
}

// addForgottenPartition removes a partition from the session because another node leads it now.
func addForgottenPartition(req *kmsg.FetchRequest, x *cursor) {
	t := kmsg.NewFetchRequestForgottenTopic()
	t.Topic, t.TopicID = x.topic, x.topicPartition.topicID
	t.Partitions = append(t.Partitions, x.index)
	req.ForgottenTopics = append(req.ForgottenTopics, t)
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
	seen := map[*cursor]bool{}
	for i := range got.Topics {
		for j := range got.Topics[i].Partitions {
			if x := p.cursorFor(&got.Topics[i], got.Topics[i].Partitions[j].Partition, got.Version); x != nil {
				seen[x] = true
				if !p.handlePartition(x, &got.Topics[i].Partitions[j]) {
					x.failedIn = p
				}
			}
		}
	}
	for _, x := range p.requested {
		if !seen[x] {
			p.history.OKFetch(x.fetchID, p.now(),
				checker.FetchResult{HighWatermark: checker.Unknown, LogStart: checker.Unknown})
		}
	}
	p.schedule(p.w.RandomDuration(0, p.params.Interval))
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
		p.history.Fail(x.fetchID, p.now(), reason)
		x.seeked = x.seeked || x.fetchSeeked
		p.client.setLeaderStale(x.topicPartition)
	}
	p.resetSession()
	p.schedule(p.w.RandomDuration(retryAfter, 2*retryAfter))
}

// cursorFor returns the cursor of a partition in a response; nil if it was not requested.
func (p *fetcher) cursorFor(t *kmsg.FetchResponseTopic, index int32, version int16) *cursor {
	for _, x := range p.requested {
		if x.index == index &&
			((version < 13 && x.topic == t.Topic) || (version >= 13 && x.topicPartition.topicID == t.TopicID)) {
			return x
		}
	}
	return nil
}
