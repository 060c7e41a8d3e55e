package broker

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// Requests that are large, or whose responses are, may keep a shard busy for milliseconds each. A
// client can send thousands of them. So they take turns: one starts for every pass of the shard's
// events, whichever connections they come from. The largest ones are carried out in slices, each of
// which is a turn. All other requests start at once.
//
//	events:  Produce | Fetch | NextTurn | Fetch | Produce | NextTurn | ...
//	                              |                            |
//	turns:                     conn 7                    slice of conn 3 ...
const (
	heavyBytes   = 32 << 10 // size of a heavy request or response
	sliceParts   = 500      // partitions or groups in one slice
	sliceConfigs = 10       // resources in one slice, each with dozens of configs
)

// mustWaitForTurn reports whether the next request of a connection is heavy. Then it gets a turn.
func (s *shard) mustWaitForTurn(c *conn) bool {
	if !c.waitsForTurn && s.isHeavy(c) {
		c.waitsForTurn = true
		s.TakeTurn(c.nextKey(), func() {
			c.waitsForTurn = false
			if !c.closed && c.waiting.len() > 0 && s.canStart(c) && !s.mustWaitForShare(c) {
				s.startNext(c)
			}
			s.startCalls(c)
		})
	}
	return c.waitsForTurn
}

// heavyBytes returns the size above which a request or response is heavy.
func (s *shard) heavyBytes() int { return cmp.Or(s.Out.Knobs.HeavyBytes, heavyBytes) }

// sliceParts returns the number of partitions or groups in one slice.
func (s *shard) sliceParts() int { return cmp.Or(s.Out.Knobs.SliceParts, sliceParts) }

// sliceConfigs returns the number of resources in one slice.
func (s *shard) sliceConfigs() int { return cmp.Or(s.Out.Knobs.SliceConfigs, sliceConfigs) }

// isHeavy reports whether the next request of a connection is large, or probably has a large
// response, as the last one had. Produce and the responses to Fetch have limits of their own.
// Followers never wait for clients.
func (s *shard) isHeavy(c *conn) bool {
	key := c.nextKey()
	if key == wire.Produce || c.budget == env.NodeBudget {
		return false
	}
	if key == int16(kmsg.Fetch) {
		return len(c.waiting.items()[0]) > s.heavyBytes()
	}
	expected := c.replyBytes
	if !c.hasReplied {
		expected = s.replyBytes[key]
	}
	return s.hasTooManyUnread() || expected > s.heavyBytes() || len(c.waiting.items()[0]) > s.heavyBytes()
}

// hasTooManyUnread reports whether the unread responses exceed the limit of the shard. Then requests and large
// responses take turns, because the host can close connections only between batches of events.
func (s *shard) hasTooManyUnread() bool { return s.unread > s.node.unreadBytes }

// mayBeLarge reports whether the response to an API comes from other shards, and may have any size.
func mayBeLarge(key int16) bool { return isDescription(key) || key == int16(kmsg.JoinGroup) }

// recordReply remembers the size of a response.
func (s *shard) recordReply(c *conn, key int16, bytes int) {
	if key == wire.Produce || key == int16(kmsg.Fetch) {
		return
	}
	c.replyBytes, c.hasReplied = bytes, true
	s.replyBytes[key] = bytes
}

// inSlices calls do with slices of a list, of at most size elements. do calls next when a slice is
// complete. After the last one, done is called.
func inSlices[P any](s *shard, key int16, list []P, size int, do func(slice []P, next func()), done func()) {
	if len(list) == 0 {
		done()
		return
	}
	n := min(size, len(list))
	served := slices.Clone(s.quotas.served)
	do(list[:n], func() {
		if n == len(list) {
			done()
			return
		}
		s.TakeTurn(key, func() {
			s.quotas.measureStep(s.Now.Mono, served...)
			inSlices(s, key, list[n:], size, do, done)
		})
	})
}
