package broker

import (
	"math"

	"odradek/node/access/limit"
	"odradek/node/wire"
)

// client returns the client of a connection, as the shared limits see it. That depends on the ACLs.
func (cs *connections) client(c *conn) limit.Client {
	if version := cs.image.Version(); c.client.Principal != c.principal || c.clientVersion != version {
		c.client, c.clientVersion = cs.authorizer.Client(wire.Sender{Principal: c.principal, Host: c.host}), version
	}
	return c.client
}

// client returns the client of the call, as the shared limits see it.
func (k *call) client() limit.Client { return k.conns.client(k.conn) }

// charge counts a connection whose principal is known. It closes that of a tenant that has used its part of
// max.connections. The world enforces the limit itself, and does not know principals.
func (cs *connections) charge(c *conn) {
	if c.needsLogin || c.owner != nil || cs.node.config.MaxConnections == math.MaxInt32 {
		return
	}
	client := cs.client(c)
	if client.IsTenant && cs.limits.Check(limit.Connections, client, "A connection", 1, 0) != nil {
		cs.close(c, "")
		return
	}
	c.owner = new(client.Owner())
	cs.limits.Add(limit.Connections, *c.owner, 1)
}

// release ends the counting of a connection.
func (cs *connections) release(c *conn) {
	if c.owner != nil {
		cs.limits.Add(limit.Connections, *c.owner, -1)
	}
}
