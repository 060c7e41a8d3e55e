package proxy

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// destination is an API of a node.
type destination struct {
	node int
	api  kmsg.Key
}

func (p *Proxy) noteRequest(r Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastRequests[destination{r.Node, r.api()}] = time.Now()
}

// LastRequest returns when a client that is not exempt has last sent a request to a node, or to AnyNode. If APIs are
// given, only they count.
func (p *Proxy) LastRequest(node int, apis ...kmsg.Key) (last time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for to, at := range p.lastRequests {
		if (node == AnyNode || node == to.node) && (apis == nil || slices.Contains(apis, to.api)) && at.After(last) {
			last = at
		}
	}
	return last
}

// LastWrite is LastRequest for the requests that write or commit.
func (p *Proxy) LastWrite() time.Time {
	return p.LastRequest(AnyNode, slices.Collect(maps.Keys(refusalCodes))...)
}
