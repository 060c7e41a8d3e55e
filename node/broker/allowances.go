package broker

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// The limits of a connection do not bound the requests that have started. A client can open many connections, and a
// Produce goes on after its connection is closed. So a shard divides three resources among clients:
//
//	memory:       of requests, from their start until their responses are next in order
//	fetch memory: the same for Fetch and ShareFetch, which may wait for records as long as their clients like
//	descriptions: number of requests for which other shards collect a response of unknown size
//
// A client may use as much as is left for all others. Beyond that its requests wait, in the order of their arrival,
// and count as the memory of their connections (env.Holding). So does a JoinGroup or SyncGroup that has started, unless
// memory is hardly used: it waits for requests of other members, which its allowance could keep from starting. It then
// goes on after its client has disconnected.
const (
	minRunningBytes = 64 << 20 // least limit of a shard for memory, and for fetch memory
	maxDescriptions = 16

	maxScarceWaitMillis = 1000 // of a fetch that starts while fetch memory is scarce: others may wait for its end

	callBytes     = 1 << 10 // memory of a call, without its request
	decodedFactor = 4       // a handler needs up to this multiple of the memory of a decoded request
	smallRequest  = 1 << 10 // bytes up to which a request never waits for memory, unless it is a Produce
)

// allowances is one resource of a shard.
//
// Invariant: byClient has the allowances that are used or blocked; blocked has those with waiting connections.
type allowances struct {
	limit, total int
	byClient     map[clientKey]*allowance
	blocked      queue[*allowance]
	hasTurn      bool // a turn will look for a waiting request that may start
}

// clientKey identifies a client. It has no client id, because clients choose these.
type clientKey struct {
	principal, host string
	budget          env.Budget // the fetches of a follower never wait, and would starve the other requests of its node
}

// clientKey returns the client of a connection. A principal that has logged in has one allowance for all its hosts.
func (c *conn) clientKey() clientKey {
	if c.principal != wire.Anonymous && c.budget == env.ClientBudget {
		return clientKey{principal: c.principal}
	}
	return clientKey{c.principal, c.host, c.budget}
}

// allowance is the part of one client.
type allowance struct {
	key     clientKey
	used    int
	waiting queue[*conn]
}

// claim is what a call uses of a resource.
type claim struct {
	amount    int
	allowance *allowance // nil: it counts only in the total
}

func newAllowances(limit int) allowances {
	return allowances{limit: limit, byClient: map[clientKey]*allowance{}}
}

// isDescription reports whether a few bytes of a request can make other shards copy much of their state.
func isDescription(key int16) bool {
	switch kmsg.Key(key) {
	case kmsg.OffsetFetch, kmsg.ListGroups, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe, kmsg.ListTransactions,
		kmsg.DescribeTransactions, kmsg.DescribeProducers, kmsg.DescribeLogDirs,
		kmsg.ShareGroupDescribe, kmsg.DescribeShareGroupOffsets:
		return true
	}
	return false
}

// waitsForMembers reports whether a request may end only after requests of other connections have started.
func waitsForMembers(key int16) bool {
	return key == int16(kmsg.JoinGroup) || key == int16(kmsg.SyncGroup)
}

// memoryFor returns the resource that has the memory for the requests of an API.
func (cs *connections) memoryFor(key int16) *allowances {
	if key == int16(kmsg.Fetch) || key == int16(kmsg.ShareFetch) {
		return &cs.fetchMemory
	}
	return &cs.memory
}

// claimAllowances counts a call that starts.
func (cs *connections) claimAllowances(k *call) {
	c := k.conn
	key := c.clientKey()
	k.memory = cs.memoryFor(k.req.Key).claim(key, callBytes+len(k.frame)+decodedFactor*k.req.DecodedBytes)
	if k.memory.allowance != nil && waitsForMembers(k.req.Key) {
		cs.memory.release(&k.memory)
		k.heldBytes = callBytes + len(k.frame) + k.req.DecodedBytes
		c.runningBytes += k.heldBytes
	}
	if isDescription(k.req.Key) {
		k.description = cs.descriptions.claim(key, 1)
	}
}

// releaseAllowances ends the counting of a finished call, and drops its request. It may be called again.
func (cs *connections) releaseAllowances(k *call) {
	k.frame = nil // the partition may refer to a Produce that has timed out
	if k.produce != nil {
		clear(k.produce.parts)
	}
	k.conn.runningBytes -= k.heldBytes
	k.heldBytes = 0
	memory := cs.memoryFor(k.req.Key)
	memory.release(&k.memory)
	cs.descriptions.release(&k.description)
	cs.scheduleWaiting(memory)
	cs.scheduleWaiting(&cs.descriptions)
}

// claim adds to what a client uses. While the resource is hardly used it does not look up the client.
func (all *allowances) claim(key clientKey, amount int) claim {
	all.total += amount
	if all.total <= all.limit/16 {
		return claim{amount: amount}
	}
	own := all.byClient[key]
	if own == nil {
		own = &allowance{key: key}
		all.byClient[key] = own
	}
	own.used += amount
	return claim{amount, own}
}

// release removes a claim, and sets it to zero.
func (all *allowances) release(c *claim) {
	all.total -= c.amount
	if c.allowance != nil {
		c.allowance.used -= c.amount
		all.removeIfUnused(c.allowance)
	}
	*c = claim{}
}

func (all *allowances) removeIfUnused(own *allowance) {
	if own.used == 0 && own.waiting.len() == 0 {
		delete(all.byClient, own.key)
	}
}

// isScarce reports whether so much is used that requests may have to wait soon.
func (all *allowances) isScarce() bool { return all.total > all.limit/4 }

// hasRoom reports whether a client may start a request. Others cannot take a small part of the limit from it.
func (all *allowances) hasRoom(own *allowance) bool {
	return own.used <= max(all.limit-all.total, all.limit/64)
}

// mustWaitForAllowance reports whether the next request of a connection waits for other requests of its client.
// Followers never wait.
func (cs *connections) mustWaitForAllowance(c *conn) bool {
	if c.waitsForAllowance || c.waitsForTurn || c.budget == env.NodeBudget {
		return c.waitsForAllowance
	}
	key := c.nextKey()
	if isDescription(key) {
		cs.waitUnlessRoom(c, &cs.descriptions)
	}
	if !c.waitsForAllowance && (key == wire.Produce || len(c.nextFrame()) > smallRequest) {
		cs.waitUnlessRoom(c, cs.memoryFor(key))
	}
	return c.waitsForAllowance
}

// waitUnlessRoom adds a connection to those that wait, if its client has no room or an earlier request waits.
func (cs *connections) waitUnlessRoom(c *conn, all *allowances) {
	if all.total <= all.limit/2 && all.blocked.len() == 0 {
		return
	}
	key := c.clientKey()
	if c.budget == env.ClientBudget && cs.isOtherBroker(c, cs.parser.ClientID(c.nextFrame())) {
		key.host, key.budget = c.host, env.ForwardingBudget
	}
	own := all.byClient[key]
	if own == nil || (own.waiting.len() == 0 && all.hasRoom(own)) {
		return
	}
	if own.waiting.len() == 0 {
		all.blocked.push(own)
	}
	own.waiting.push(c)
	c.waitsForAllowance = true
}

// scheduleWaiting takes a turn for the requests that wait for a resource.
func (cs *connections) scheduleWaiting(all *allowances) {
	if all.blocked.len() == 0 || all.hasTurn {
		return
	}
	all.hasTurn = true
	cs.machine.TakeTurn(all.blocked.items()[0].waiting.items()[0].runningKey, func() {
		all.hasTurn = false
		c := all.popWaiting()
		if c == nil {
			return
		}
		c.waitsForAllowance = false
		if !c.closed && c.waiting.len() > 0 && cs.canStart(c) {
			cs.startNext(c)
		}
		cs.startCalls(c)
		cs.scheduleWaiting(all)
	})
}

// popWaiting removes and returns the first waiting connection of the next client that has room, or nil.
func (all *allowances) popWaiting() (c *conn) {
	for left := all.blocked.len(); left > 0 && c == nil; left-- {
		own := all.blocked.pop()
		if all.hasRoom(own) {
			c = own.waiting.pop()
		}
		if own.waiting.len() > 0 {
			all.blocked.push(own)
		}
		all.removeIfUnused(own)
	}
	return c
}
