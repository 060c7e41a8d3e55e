package broker

// DescribeConfigs, key 32, versions 1 to 4 (KIP-133, KIP-226, KIP-524): configs of topics, of this
// broker and its loggers, defaults of all brokers, groups, and client metrics.

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

func init() { addHandler((*shard).describeConfigs) }

// describeConfigs handles a DescribeConfigs request.
func (s *shard) describeConfigs(k *call, req *kmsg.DescribeConfigsRequest) {
	if len(req.Resources) <= sliceConfigsOf(&s.Machine) {
		k.reply(s.DescribeConfigs(req))
		return
	}
	s.configCalls.push(k)
	if s.configCalls.len() == 1 {
		s.describeNext()
	}
}

// describeNext carries out the first of the large DescribeConfigs requests. Their responses may have
// 100 MB, so there is one at a time.
func (s *shard) describeNext() {
	k := s.configCalls.items()[0]
	req := k.req.Body.(*kmsg.DescribeConfigsRequest)
	described := wire.DescribedConfigs{Version: req.Version}
	size := sliceConfigsOf(&s.Machine)
	inSlices(s.quotas, k.req.Key, req.Resources, size, func(some []kmsg.DescribeConfigsRequestResource, next func()) {
		if !k.conn.closed {
			part := *req
			part.Resources = some
			resp := s.DescribeConfigs(&part).(*kmsg.DescribeConfigsResponse)
			s.conns.errors.add(resp)
			described.Add(resp.Resources)
		}
		next()
	}, func() {
		denied := kmsg.NewPtrDescribeConfigsResponse()
		k.editResponse(denied)
		s.conns.errors.add(denied)
		if len(denied.Resources) > 0 {
			described.Add(denied.Resources)
		}
		described.ThrottleMillis = k.conn.throttle.millis()
		var parts []env.Part
		for _, b := range described.Pieces(k.req.CorrelationID) {
			if len(b) > 0 {
				parts = append(parts, env.Part{Bytes: b})
			}
		}
		k.replyParts(parts)
		s.configCalls.pop()
		if s.configCalls.len() > 0 {
			s.TakeTurn(k.req.Key, s.describeNext)
		}
	})
}

// DescribeConfigs returns the configs that a request names. The controller calls it, too, for
// requests to its own listener.
func (s *shard) DescribeConfigs(req *kmsg.DescribeConfigsRequest) kmsg.Response {
	return s.image.DescribeConfigs(s.config, s.LogLevels, req)
}
