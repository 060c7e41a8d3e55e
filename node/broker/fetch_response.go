package broker

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/replicas"
	"odradek/node/storage"
	"odradek/node/wire"
)

// response returns the response of a fetch. results are those of parts, in the same order.
func (fc *fetchContext) response(
	req *kmsg.FetchRequest, parts []*sessionPart, results []replicas.ReadResult,
) fetchResponse {
	b := fetchBuilder{byID: fc.byID, committed: req.IsolationLevel == 1, resp: kmsg.NewPtrFetchResponse()}
	b.resp.SetVersion(req.Version)
	b.resp.SessionID = fc.sessionID()
	for i, p := range parts {
		if fc.add(&b, p, &results[i]) && results[i].Slice.Size > 0 && fc.session != nil {
			fc.session.moveToEnd(p) // the others get their bytes first the next time
		}
	}
	for _, p := range fc.parts {
		if p.resolveError != nil {
			p.sentHighWatermark = -1
			b.addError(p)
		}
	}
	return fetchResponse{resp: b.resp, slices: b.slices}
}

// sessionID returns the session id for the response, and creates a new session if the request wants
// one.
func (fc *fetchContext) sessionID() int32 {
	switch {
	case fc.session != nil:
		return fc.session.id
	case fc.create:
		return fc.sessions.add(fc)
	}
	return wire.NoFetchSession
}

// add adds the result of a partition to the response. In a session, it adds only a result that is
// new to the client. It reports whether it has added the result.
func (fc *fetchContext) add(b *fetchBuilder, p *sessionPart, r *replicas.ReadResult) bool {
	if p.isDenied() { // since it was read
		return false
	}
	if p.resultError != nil {
		*r = replicas.ReadResult{
			Code: replicas.ErrorCode(p.resultError), HighWatermark: -1, LastStable: -1, LogStart: -1,
		}
	}
	news := r.Code != 0 || r.Diverged || r.HasPreferred || r.Slice.Size > 0 || r.HighWatermark != p.sentHighWatermark ||
		r.LogStart != p.sentLogStart
	p.sentHighWatermark, p.sentLogStart = r.HighWatermark, r.LogStart
	if r.Code != 0 {
		p.sentHighWatermark = -1
	}
	if fc.incremental && !news {
		return false
	}
	b.add(p, r)
	return true
}

// fetchBuilder builds the response of a fetch.
type fetchBuilder struct {
	byID      bool
	committed bool // isolation level read_committed: the client expects a list of aborted transactions
	resp      *kmsg.FetchResponse
	slices    []storage.Slice
}

// topic returns the entry for the topic of a partition, and adds it if it is not the last one.
func (b *fetchBuilder) topic(p *sessionPart) *kmsg.FetchResponseTopic {
	n := len(b.resp.Topics)
	if n > 0 {
		if t := &b.resp.Topics[n-1]; (b.byID && t.TopicID == p.id) || (!b.byID && t.Topic == p.topic) {
			return t
		}
	}
	b.resp.Topics = append(b.resp.Topics, kmsg.FetchResponseTopic{Topic: p.topic, TopicID: p.id})
	return &b.resp.Topics[n]
}

// add adds the result of a partition.
func (b *fetchBuilder) add(p *sessionPart, r *replicas.ReadResult) {
	t := b.topic(p)
	x := kmsg.NewFetchResponseTopicPartition()
	x.Partition, x.ErrorCode = p.index, r.Code
	x.HighWatermark, x.LastStableOffset, x.LogStartOffset = r.HighWatermark, r.LastStable, r.LogStart
	if b.committed && r.Code == 0 {
		x.AbortedTransactions = abortedTransactions(r)
	}
	if len(r.Producers) > 0 {
		x.UnknownTags.Set(replicas.ProducersTag, r.Producers)
	}
	if r.PurgeID != 0 {
		x.UnknownTags.Set(replicas.PurgeTag, binary.BigEndian.AppendUint64(nil, r.PurgeID))
	}
	if r.Diverged {
		x.DivergingEpoch.Epoch, x.DivergingEpoch.EndOffset = r.Epoch, r.End
	}
	if r.HasPreferred {
		x.PreferredReadReplica = r.PreferredReplica
	}
	t.Partitions = appendDoubling(t.Partitions, x)
	b.slices = appendDoubling(b.slices, r.Slice)
}

// appendDoubling is append with fewer copies: append enlarges a long slice only by a quarter.
func appendDoubling[T any](all []T, x T) []T {
	if len(all) == cap(all) {
		all = append(make([]T, 0, max(1, 2*len(all))), all...)
	}
	return append(all, x)
}

// abortedTransactions returns the list of aborted transactions for the response.
func abortedTransactions(r *replicas.ReadResult) []kmsg.FetchResponseTopicPartitionAbortedTransaction {
	list := make([]kmsg.FetchResponseTopicPartitionAbortedTransaction, len(r.Aborted))
	for i, t := range r.Aborted {
		list[i].ProducerID, list[i].FirstOffset = t.ProducerID, t.FirstOffset
	}
	return list
}

// addError adds a partition that was not read because of an error.
func (b *fetchBuilder) addError(p *sessionPart) {
	t := b.topic(p)
	x := kmsg.NewFetchResponseTopicPartition()
	x.Partition, x.ErrorCode = p.index, replicas.ErrorCode(p.resolveError)
	x.HighWatermark, x.LastStableOffset, x.LogStartOffset = -1, -1, -1
	x.AbortedTransactions = []kmsg.FetchResponseTopicPartitionAbortedTransaction{}
	t.Partitions = appendDoubling(t.Partitions, x)
	b.slices = appendDoubling(b.slices, storage.Slice{})
}

// fetchError returns a response that has only an error code.
func fetchError(req *kmsg.FetchRequest, code *kerr.Error) fetchResponse {
	resp := kmsg.NewPtrFetchResponse()
	resp.SetVersion(req.Version)
	resp.ErrorCode = code.Code
	return fetchResponse{resp: resp}
}

// invalidIsolationLevel returns Kafka's response to an isolation level that does not exist.
func invalidIsolationLevel(req *kmsg.FetchRequest) fetchResponse {
	b := fetchBuilder{byID: req.Version >= 13, resp: kmsg.NewPtrFetchResponse()}
	b.resp.SetVersion(req.Version)
	b.resp.ErrorCode = kerr.UnknownServerError.Code
	for _, p := range requested(req) {
		p.resolveError = kerr.UnknownServerError
		b.addError(p)
	}
	return fetchResponse{resp: b.resp, slices: b.slices}
}
