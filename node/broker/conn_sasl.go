package broker

import "odradek/node/env"

// saslStep takes the world's response to a SASL request. A nil frame keeps its place among the requests.
func (s *shard) saslStep(ev env.SASLStep) {
	c := s.conns[ev.Conn]
	if c == nil || c.closed {
		return
	}
	if ev.Principal != "" {
		c.principal = ev.Principal
	}
	c.saslResponses.push(ev.Response)
	c.waiting.push(nil)
	s.startCalls(c)
}

// sendSASLResponse sends the next response from saslStep. All earlier calls are finished.
func (s *shard) sendSASLResponse(c *conn) {
	s.emitReply(c, &env.Reply{Conn: c.id, Parts: []env.Part{{Bytes: c.saslResponses.pop()}}})
}
