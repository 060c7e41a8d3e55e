package broker

import "odradek/node/env"

// saslStep takes the world's response to a SASL request. A nil frame keeps its place among the requests.
func (cs *connections) saslStep(ev env.SASLStep) {
	c := cs.byID[ev.Conn]
	if c == nil || c.closed {
		return
	}
	if ev.Principal != "" {
		c.principal, c.needsLogin = ev.Principal, false
		cs.charge(c)
	}
	c.saslResponses.push(ev.Response)
	c.waiting.push(nil)
	cs.startCalls(c)
}

// isLoggingIn reports whether the next request belongs to a login. Quotas do not apply to those: all clients
// would share that of the anonymous user, and any of them could keep the others from logging in.
func (c *conn) isLoggingIn() bool { return c.needsLogin || c.nextFrame() == nil }

// sendSASLResponse sends the next response from saslStep. All earlier calls are finished.
func (cs *connections) sendSASLResponse(c *conn) {
	cs.emitReply(c, &env.Reply{Conn: c.id, Parts: []env.Part{{Bytes: c.saslResponses.pop()}}})
}
