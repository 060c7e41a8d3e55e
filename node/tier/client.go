package tier

import (
	"cmp"
	"container/list"
	"errors"
	"math/rand/v2"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
)

const (
	parallelLoads = 32
	// minCached is how many items the cache keeps whatever their size: a read needs pages, an index and a block.
	minCached = 16
	// itemOverhead is the memory of an item without its value, in bytes.
	itemOverhead = 256
	// failurePause is for how long readers get the error of a load, before it is repeated.
	failurePause = 500 * time.Millisecond
	// A load is charged to the request time of the client that causes it: so much, and so much for each byte.
	loadTime        = time.Millisecond
	loadTimePerByte = 2 * time.Nanosecond
)

// ErrPending means that a Log without a task needs data that is being loaded.
var ErrPending = errors.New("the records are being read from the store")

// Client is the access of one shard to the store. It caches pages, indexes and blocks, and limits the requests in
// flight. Objects never change, so nothing in the cache becomes wrong.
type Client struct {
	Machine    *machine.Machine
	Rand       *rand.Rand
	CacheBytes int64
	MaxUploads int           // segments that are in memory at a time
	PackDelay  time.Duration // for how long a pack waits for further tails

	items       map[itemKey]*item
	loaded      list.List // of *item, the least recently used first
	bytes       int64     // of the loaded items
	unusedBytes int64     // of the items that are read ahead, and not used yet
	queue       []*item   // not started yet
	loads       int       // in flight
	uploads     int       // in flight
	buffers     [][]byte  // of finished uploads, for the next ones; with uploads at most MaxUploads
	pack        *pack     // that waits for further tails, or nil
}

// itemKey identifies a range of an object.
type itemKey struct{ version, nonce, position int64 }

// item is a page, an index or a block.
type item struct {
	key      itemKey
	bytes    int64
	load     func(*env.Task) (any, error)
	onLoaded func() // may be nil
	isUnused bool

	element  *list.Element // nil: the load has not ended
	value    any
	err      error
	failedAt time.Duration
}

// lookup returns an item that is loaded or being loaded, or nil.
func (c *Client) lookup(key itemKey) *item {
	x := c.items[key]
	if x == nil || x.element == nil {
		return x
	}
	pause := cmp.Or(c.Machine.Out.Knobs.StorePause, failurePause)
	if x.err != nil && c.Machine.Now.Mono >= x.failedAt+pause {
		c.evict(x)
		return nil
	}
	c.loaded.MoveToBack(x.element)
	return x
}

// add loads an item, now or after those that were added before.
func (c *Client) add(x *item) {
	if c.items == nil {
		c.items = map[itemKey]*item{}
	}
	c.items[x.key] = x
	c.queue = append(c.queue, x)
	x.isUnused = true
	c.unusedBytes += x.bytes
	c.Machine.Charge(loadTime + time.Duration(x.bytes)*loadTimePerByte)
	c.startLoads()
}

// setUsed records that an item does not count as read ahead any more.
func (c *Client) setUsed(x *item) {
	if x.isUnused {
		x.isUnused = false
		c.unusedBytes -= x.bytes
	}
}

// mayReadAhead reports whether a further load delays no reader, leaves room for what readers need, and is within the
// quota of the current one.
func (c *Client) mayReadAhead() bool {
	return c.loads < parallelLoads && c.unusedBytes < c.CacheBytes/2 && !c.Machine.ExceedsQuota()
}

// isOverloaded reports whether a fetch should come again later, because many loads wait or its client has an excess.
func (c *Client) isOverloaded() bool {
	return len(c.queue) >= 8*parallelLoads || c.Machine.ExceedsQuota()
}

func (c *Client) startLoads() {
	for len(c.queue) > 0 && c.loads < cmp.Or(c.Machine.Out.Knobs.StoreLoads, parallelLoads) {
		x := c.queue[0]
		c.queue[0], c.queue = nil, c.queue[1:]
		c.loads++
		c.Machine.Start(func(t *env.Task) (err error) {
			x.value, err = x.load(t)
			return err
		}, func(err error) { c.finishLoad(x, err) })
	}
}

func (c *Client) finishLoad(x *item, err error) {
	c.loads--
	x.err, x.failedAt, x.element = err, c.Machine.Now.Mono, c.loaded.PushBack(x)
	c.bytes += x.bytes
	for c.bytes > c.CacheBytes && c.loaded.Len() > minCached {
		c.evict(c.loaded.Front().Value.(*item))
	}
	notify := x.onLoaded
	x.load, x.onLoaded = nil, nil
	c.startLoads()
	if notify != nil {
		notify()
	}
}

func (c *Client) evict(x *item) {
	c.setUsed(x)
	c.loaded.Remove(x.element)
	c.bytes -= x.bytes
	delete(c.items, x.key)
}
