package controller

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/wire"
)

// A controller applies the access rules to each request that it handles. A forwarded request needs two
// permissions: the broker's to forward it, and the client's for the request itself.

// checkPeer returns an error if a request must close its connection: it is denied and has no response of
// its own, or the node has not caught up with the ACLs. Until then only super users are served, as in Kafka.
func (c *Controller) checkPeer(from wire.Sender, req kmsg.Request) error {
	switch a := c.authorizer; {
	case a == nil || a.IsSuperUser(from.Principal):
	case !c.shardsStarted && !a.ReportOnly && req.Key() != wire.APIVersions:
		return fmt.Errorf("this node has not loaded the ACLs yet and serves only super users. If %q is a controller, add it to super.users", from.Principal)
	case req.ResponseKind() == nil && a.Authorize(from, req).Request == nil:
		return fmt.Errorf("%q may not send the requests of a node. If it is one, add it to super.users", from.Principal)
	}
	return nil
}

// mayDescribeControllers reports whether a sender may use DescribeCluster here. Kafka requires ALTER. New
// nodes need it for the cluster id.
func (c *Controller) mayDescribeControllers(from wire.Sender) bool {
	return c.authorizer.IsNode(from) && !c.authorizer.ReportOnly ||
		c.authorizer.Permissions(from, int16(kmsg.DescribeCluster)).Require(wire.ClusterAction(kmsg.ACLOperationAlter))
}

// authorize applies the access rules. A request of this node itself, with from nil, is allowed.
func (c *Controller) authorize(from *wire.Sender, req kmsg.Request) wire.Authorization {
	switch {
	case c.authorizer == nil || from == nil:
		return wire.Authorization{Request: req}
	case req.Key() == int16(kmsg.DescribeCluster) && !c.mayDescribeControllers(*from):
		return wire.Authorization{Refusal: wire.DeniedResponse(req, kerr.ClusterAuthorizationFailed)}
	}
	return c.authorizer.Authorize(*from, req)
}

// edited applies the edits of the access rules to a response, which may be nil.
func (c *Controller) edited(from *wire.Sender, edits wire.Edits, resp kmsg.Response) kmsg.Response {
	if edits != nil && resp != nil {
		edits.Apply(c.authorizer.Permissions(*from, resp.Key()), resp)
	}
	return resp
}

// serveLocally is handleLocally for the allowed part of a request.
func (c *Controller) serveLocally(p *peerConn, from *wire.Sender, req kmsg.Request, done func(kmsg.Response)) {
	result := c.authorize(from, req)
	if result.Request == nil {
		done(result.Refusal)
		return
	}
	c.handleLocally(p, result.Request, func(resp kmsg.Response) { done(c.edited(from, result.Edits, resp)) })
}

// serve is handle for the allowed part of a request.
func (a *activeController) serve(from *wire.Sender, req kmsg.Request, done func(kmsg.Response, *kerr.Error)) {
	result := a.c.authorize(from, req)
	if result.Request == nil {
		done(result.Refusal, nil)
		return
	}
	a.handle(from, result.Request, func(resp kmsg.Response, err *kerr.Error) { done(a.c.edited(from, result.Edits, resp), err) })
}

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
	if mutant.On("J16") { // J16: the changes of a request are committed in two batches
		records = c.active.postponeAllButFirst(records)
	}
	return records, resp
}

// postponeAllButFirst returns the first record, and proposes the others next. Only mutants use it.
func (a *activeController) postponeAllButFirst(records []meta.Record) []meta.Record {
	if len(records) < 2 {
		return records
	}
	a.queue = slices.Insert(a.queue, 0, &proposal{decide: func() ([]meta.Record, kmsg.Response) { return records[1:], nil }, done: func(kmsg.Response, *kerr.Error) {}})
	return records[:1]
}

// logACLChange writes a change to the audit log before it is committed, so that none is missing there.
func (c *Controller) logACLChange(from *wire.Sender, r meta.Record) {
	const format = "audit: principal %q, host %q %s the ACL %v"
	switch r := r.(type) {
	case *meta.AccessControlEntryRecord:
		c.Out.LogTo(env.AuthorizerLogger, env.Info, format, from.Principal, from.Host, "creates", r.ACL)
	case *meta.RemoveAccessControlEntryRecord:
		c.Out.LogTo(env.AuthorizerLogger, env.Info, format, from.Principal, from.Host, "deletes", c.image.ACLs().Get(r.ID).ACL)
	}
}

// warnOfAuthorizer logs the settings of the authorizer that an operator may not have intended.
func (c *Controller) warnOfAuthorizer() {
	switch a := c.authorizer; {
	case a == nil && c.image.ACLs().Len() > 0:
		c.Out.Logf(env.Warn, "the cluster has ACLs, but this node does not enforce them: set authorizer.class.name")
	case a != nil && a.ReportOnly:
		c.Out.Logf(env.Warn, "ACLs are not enforced: odradek.acl.report.only is true. Actions that would be denied are logged")
	}
}
