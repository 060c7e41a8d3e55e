package active

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// decideACLs decides CreateACLs and DeleteACLs.
func (c *Controller) decideACLs(from *wire.Sender, req kmsg.Request) (records []meta.Record, resp kmsg.Response) {
	if c.authorizer == nil || !wire.ValidACLs(req) {
		return nil, wire.NoAuthorizerResponse(req)
	}
	switch req := req.(type) {
	case *kmsg.CreateACLsRequest:
		records, resp = c.decisions.CreateACLs(req)
	case *kmsg.DeleteACLsRequest:
		records, resp = c.decisions.DeleteACLs(req)
	}
	for _, r := range records {
		c.logACLChange(from, r)
	}
	return records, resp
}

// logACLChange writes a change to the audit log before it is committed, so that none is missing there.
func (c *Controller) logACLChange(from *wire.Sender, r meta.Record) {
	const format = "audit: principal %q, host %q %s the ACL %v"
	switch r := r.(type) {
	case *meta.AccessControlEntryRecord:
		c.node.Out.LogTo(env.AuthorizerLogger, env.Info, format, from.Principal, from.Host, "creates", r.ACL)
	case *meta.RemoveAccessControlEntryRecord:
		acl := c.node.Image.ACLs().Get(r.ID).ACL
		c.node.Out.LogTo(env.AuthorizerLogger, env.Info, format, from.Principal, from.Host, "deletes", acl)
	}
}
