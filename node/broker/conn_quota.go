package broker

import "odradek/node/access/quota"

// maxThrottledRequests is the number of waiting requests at which the node stops reading from a
// throttled connection. Clients have five in flight, so the node still notices when they disconnect.
const maxThrottledRequests = 8

// mustWaitForQuota reports whether the next request of a connection has to wait for the quotas of its client. Then a
// timer starts it.
func (cs *connections) mustWaitForQuota(c *conn) bool {
	if cs.image.Quotas().IsEmpty() || c.isLoggingIn() {
		return false
	}
	if c.throttle == nil {
		c.throttle = &throttle{all: cs.quotas, resume: func() { cs.startCalls(c) }}
	}
	client := quota.Client{Principal: c.principal, ID: cs.parser.ClientID(c.nextFrame())}
	c.throttle.findQuotas(client, c.nextKey(), cs.isOtherBroker(c, client.ID), cs.authorizer != nil)
	return c.throttle.scheduleResume()
}

// dropThrottle ends the throttle time of the connection.
func (c *conn) dropThrottle() {
	if c.throttle != nil {
		c.throttle.cancelResume()
		c.throttle = nil
	}
}

// quotasChanged lets each throttled connection wait only as long as its new quotas require.
func (cs *connections) quotasChanged() {
	for _, id := range cs.sortedIDs() {
		if c := cs.byID[id]; c != nil && c.throttle != nil {
			c.throttle.restart()
			if cs.image.Quotas().IsEmpty() {
				c.dropThrottle()
			}
			cs.startCalls(c)
		}
	}
}
