package quota

import (
	"maps"
	"math"
	"time"
)

// MaxThrottle is the longest throttle time that a response can carry.
const MaxThrottle = math.MaxInt32 * time.Millisecond

// Usage measures accounts. Times are those of a monotonic clock.
type Usage struct {
	Window time.Duration // quota.window.size.seconds
	Burst  time.Duration // an idle account may use the quota of this time at once

	buckets map[Account]*bucket
	sweepAt int // number of buckets at which the idle ones are removed
}

// NewUsage returns a Usage in which an idle account may use the quota of some windows at once.
func NewUsage(windows int64, windowSeconds int64) Usage {
	return Usage{Window: seconds(float64(windowSeconds)), Burst: seconds(float64(windows * windowSeconds))}
}

// bucket is the token bucket of an account, counted from the top.
type bucket struct {
	used float64       // tokens that were missing at the time at
	at   time.Duration // time of the last Add
	rate float64       // tokens that return each second
}

func (b *bucket) usedAt(now time.Duration) float64 {
	return max(0, b.used-b.rate*(now-b.at).Seconds())
}

// Add counts an amount and returns the throttle time: 0 if the account is within its quota.
func (u *Usage) Add(now time.Duration, q Quota, amount float64) time.Duration {
	// As in Kafka, these amounts cause a wait of one window at most. Otherwise a pause of the process, which counts as
	// processing time, would stop a client for minutes.
	return u.add(now, q, amount, q.Kind == Request || q.Kind == Connection)
}

// AddUncapped is Add for an amount that counts in full, whatever its kind. A change of the quota caps it.
func (u *Usage) AddUncapped(now time.Duration, q Quota, amount float64) time.Duration {
	return u.add(now, q, amount, false)
}

func (u *Usage) add(now time.Duration, q Quota, amount float64, isCapped bool) time.Duration {
	if q.Rate == 0 || math.IsInf(q.Rate, 1) {
		return 0
	}
	b := u.bucket(now, q.Account)
	used, most := b.usedAt(now), q.Rate*(u.Burst+u.Window).Seconds()
	if b.rate != q.Rate && (q.Kind == Request || q.Kind == Connection) {
		used = min(used, most)
	}
	*b = bucket{used + amount, now, q.Rate}
	if isCapped {
		b.used = min(b.used, max(used, most))
	}
	return seconds(b.used/q.Rate - u.Burst.Seconds())
}

// Throttle returns the time until an account is within its quota again.
func (u *Usage) Throttle(now time.Duration, q Quota) time.Duration { return u.Add(now, q, 0) }

// minSweep is the number of buckets below which idle ones are kept.
const minSweep = 256

// bucket returns the bucket of an account. Clients choose their ids, so full buckets are removed
// whenever the number of all has doubled.
func (u *Usage) bucket(now time.Duration, a Account) *bucket {
	if b := u.buckets[a]; b != nil {
		return b
	}
	if u.buckets == nil {
		u.buckets = map[Account]*bucket{}
	}
	if len(u.buckets) >= u.sweepAt {
		maps.DeleteFunc(u.buckets, func(_ Account, b *bucket) bool { return b.usedAt(now) == 0 })
		u.sweepAt = max(minSweep, 2*len(u.buckets))
	}
	b := &bucket{at: now}
	u.buckets[a] = b
	return b
}

// seconds converts seconds to a duration between 0 and MaxThrottle, rounded to milliseconds.
func seconds(s float64) time.Duration {
	return time.Duration(math.Round(1000*min(max(s, 0), MaxThrottle.Seconds()))) * time.Millisecond
}

// Charge is an amount that an account has used.
type Charge struct {
	Quota
	Amount float64
}

// Charges sums up amounts by quota, in the order of their first use. The zero value is empty.
type Charges struct {
	list  []Charge
	index map[Quota]int // in list
}

// Add adds an amount. It reports whether it is the first one since Take.
func (c *Charges) Add(q Quota, amount float64) (isFirst bool) {
	if at, ok := c.index[q]; ok {
		c.list[at].Amount += amount
		return false
	}
	if c.index == nil {
		c.index = map[Quota]int{}
	}
	c.index[q], c.list = len(c.list), append(c.list, Charge{q, amount})
	return len(c.list) == 1
}

// Take returns all sums and forgets them.
func (c *Charges) Take() []Charge {
	list := c.list
	*c = Charges{}
	return list
}
