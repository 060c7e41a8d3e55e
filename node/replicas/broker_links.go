package replicas

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/machine"
)

// A host that loses power does not close its connections. A request that it has received would wait for its whole
// timeout, and the later requests of the link with it, although the broker is back. So the links to a broker are
// closed when another process registers with its id.

// brokerLink is a connection to another broker.
type brokerLink struct {
	link        *machine.Link
	node        int32
	incarnation env.UUID // of the process that was registered when the link was dialed
}

// newBrokerLink implements Set.NewBrokerLink.
func (s *shard) newBrokerLink(node int32) *machine.Link {
	l := &brokerLink{node: node}
	l.link = s.NewLink(func() string {
		b := s.image.Broker(node)
		if b == nil {
			return ""
		}
		l.incarnation = b.Incarnation
		if e, ok := b.EndPoint(s.staticConfig.InterBrokerListener); ok {
			return fmt.Sprintf("%s:%d", e.Host, e.Port)
		}
		return ""
	})
	s.brokerLinks = append(s.brokerLinks, l)
	return l.link
}

// closeStaleLinks closes the links to processes that were replaced. It does so after the replay, because the senders
// of the failed requests are called at once.
func (s *shard) closeStaleLinks() {
	s.After(0, func() {
		for _, l := range s.brokerLinks {
			if b := s.image.Broker(l.node); b != nil && b.Incarnation != l.incarnation {
				l.link.Close()
			}
		}
	})
}
