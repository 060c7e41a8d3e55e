package broker

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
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
func (cs *connections) mustWaitForTurn(c *conn) bool {
	if !c.waitsForTurn && cs.isHeavy(c) {
		c.waitsForTurn = true
		cs.machine.TakeTurn(c.nextKey(), func() {
			c.waitsForTurn = false
			if !c.closed && c.waiting.len() > 0 && cs.canStart(c) && !cs.mustWaitForAllowance(c) {
				cs.startNext(c)
			}
			cs.startCalls(c)
		})
	}
	return c.waitsForTurn
}

// heavyBytesOf returns the size above which a request or response is heavy.
func heavyBytesOf(m *machine.Machine) int { return cmp.Or(m.Out.Knobs.HeavyBytes, heavyBytes) }

// slicePartsOf returns the number of partitions or groups in one slice.
func slicePartsOf(m *machine.Machine) int { return cmp.Or(m.Out.Knobs.SliceParts, sliceParts) }

// sliceConfigsOf returns the number of resources in one slice.
func sliceConfigsOf(m *machine.Machine) int { return cmp.Or(m.Out.Knobs.SliceConfigs, sliceConfigs) }

// isHeavy reports whether the next request of a connection is large, or probably has a large
// response, as the last one had. Produce and the responses to Fetch have limits of their own.
// Followers never wait for clients.
func (cs *connections) isHeavy(c *conn) bool {
	key := c.nextKey()
	if key == wire.Produce || c.budget == env.NodeBudget {
		return false
	}
	heavy := heavyBytesOf(cs.machine)
	if key == int16(kmsg.Fetch) {
		return len(c.nextFrame()) > heavy
	}
	expected := c.replyBytes
	if !c.hasReplied {
		expected = cs.replyBytes[key]
	}
	return cs.hasTooManyUnread() || expected > heavy || len(c.nextFrame()) > heavy
}

// hasTooManyUnread reports whether the unread responses exceed the limit of the shard. Then requests and large
// responses take turns, because the host can close connections only between batches of events.
func (cs *connections) hasTooManyUnread() bool { return cs.unread > cs.node.unreadBytes }

// mayBeLarge reports whether the response to an API comes from other shards, and may have any size.
func mayBeLarge(key int16) bool { return isDescription(key) || key == int16(kmsg.JoinGroup) }

// recordReply remembers the size of a response.
func (cs *connections) recordReply(c *conn, key int16, bytes int) {
	if key == wire.Produce || key == int16(kmsg.Fetch) {
		return
	}
	c.replyBytes, c.hasReplied = bytes, true
	cs.replyBytes[key] = bytes
}

// inSlices calls do with slices of a list, of at most size elements. do calls next when a slice is
// complete. After the last one, done is called. The time of later slices counts against the same quotas as that of
// the first.
func inSlices[P any](q *quotas, key int16, list []P, size int, do func(slice []P, next func()), done func()) {
	if len(list) == 0 {
		done()
		return
	}
	n := min(size, len(list))
	served := slices.Clone(q.served)
	do(list[:n], func() {
		if n == len(list) {
			done()
			return
		}
		q.machine.TakeTurn(key, func() {
			q.measureStep(served...)
			inSlices(q, key, list[n:], size, do, done)
		})
	})
}
