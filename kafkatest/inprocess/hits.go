package inprocess

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/kafkatest/internal/proxy"
)

// Hits has the number of planned faults, and of those that hit the application, by faults.Fault.Category.
//
// A fault hits if it finds something of the application: a request, a member, a transaction, or a node that it uses.
// A fault that comes at a fixed time also needs a write or a commit after it. Otherwise the application had finished.
type Hits map[string]HitCount

// HitCount is an entry of Hits.
type HitCount struct{ Hit, Planned int }

// Add adds the numbers of other.
func (h Hits) Add(other Hits) {
	for category, n := range other {
		h[category] = HitCount{h[category].Hit + n.Hit, h[category].Planned + n.Planned}
	}
}

// Total returns the sum of all categories.
func (h Hits) Total() (total HitCount) {
	for _, n := range h {
		total = HitCount{total.Hit + n.Hit, total.Planned + n.Planned}
	}
	return total
}

// String returns a table of the categories that hit, and a list of the others.
func (h Hits) String() string {
	var hit, missed strings.Builder
	for _, category := range slices.Sorted(maps.Keys(h)) {
		if n := h[category]; n.Hit > 0 {
			fmt.Fprintf(&hit, "\n%4d of %-3d %s", n.Hit, n.Planned, category)
		} else {
			fmt.Fprintf(&missed, "\n%4d of %-3d %s", 0, n.Planned, category)
		}
	}
	text := fmt.Sprintf("%d of %d faults hit the application:%s", h.Total().Hit, h.Total().Planned, &hit)
	if missed.Len() > 0 {
		text += "\nnot tested, since the application did not use it or was not at work:" + missed.String()
	}
	return text
}

// attempt is a fault of a plan whose time has come.
type attempt struct {
	fault faults.Fault
	at    time.Time
	isHit atomic.Bool
}

func (a *attempt) markHit() { a.isHit.Store(true) }

type attempts struct {
	mu  sync.Mutex
	all []*attempt
}

func (s *attempts) add(f faults.Fault) *attempt {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := &attempt{fault: f, at: time.Now()}
	s.all = append(s.all, a)
	return a
}

// Hits returns the hits of all plans so far.
func (c *Cluster) Hits() Hits {
	lastWrite, hits := c.proxy.LastWrite(), Hits{}
	c.attempts.mu.Lock()
	defer c.attempts.mu.Unlock()
	for _, a := range c.attempts.all {
		f := a.fault
		n := hits[f.Category()]
		n.Planned++
		waitsForRequest := f.Trigger != "" || f.Kind == faults.FailRequest || f.Kind == faults.DropResponse
		if a.isHit.Load() && (waitsForRequest || !lastWrite.Before(a.at)) {
			n.Hit++
		}
		hits[f.Category()] = n
	}
	return hits
}

// useWindow is how long a request shows that a client uses a node or an API. Idle clients fetch at least this often.
const useWindow = 10 * time.Second

// movedAPIs has the APIs that notice when leaders or coordinators move.
var movedAPIs = map[faults.Kind][]kmsg.Key{
	faults.MoveLeader:         {kmsg.Produce, kmsg.Fetch, kmsg.ShareFetch},
	faults.MoveTxnCoordinator: {kmsg.AddPartitionsToTxn, kmsg.EndTxn},
	faults.MoveCoordinator: {
		kmsg.JoinGroup, kmsg.Heartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.ShareGroupHeartbeat, kmsg.OffsetCommit,
	},
}

// wasUsed reports whether a client has recently used one of some APIs.
func (c *Cluster) wasUsed(apis ...kmsg.Key) bool {
	return time.Since(c.proxy.LastRequest(proxy.AnyNode, apis...)) <= useWindow
}

// affectsClients reports whether a fault of nodes or of the network concerns a node that clients use.
func (c *Cluster) affectsClients(f faults.Fault) bool {
	nodes := []int{f.On}
	switch {
	case f.Kind.IsForApplications():
		return false
	case f.Kind == faults.Lag:
		return c.wasUsed(movedAPIs[faults.MoveLeader]...)
	case f.Kind == faults.Partition:
		nodes = f.Groups.Sides()
	case f.Kind == faults.Block:
		nodes = []int{f.On, f.To}
	}
	return slices.ContainsFunc(nodes, func(node int) bool {
		return node != faults.Clients && time.Since(c.proxy.LastRequest(node)) <= useWindow
	})
}
