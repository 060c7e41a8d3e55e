package controller

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/wire"
)

// accessRules applies the ACLs to each request that a controller handles. A forwarded request needs two
// permissions: the broker's to forward it, and the client's for the request itself.
type accessRules struct {
	node       *local.Node
	authorizer *access.Authorizer // nil: every client may do everything
}

// checkPeer returns an error if a request must close its connection: it is denied and has no response of
// its own, or the node has not caught up with the ACLs. Until then only super users are served, as in Kafka.
func (r accessRules) checkPeer(from wire.Sender, req kmsg.Request) error {
	switch a := r.authorizer; {
	case a == nil || a.IsSuperUser(from.Principal):
	case !r.node.HasStarted() && !a.ReportOnly && req.Key() != wire.APIVersions:
		return fmt.Errorf("this node has not loaded the ACLs yet and serves only super users. "+
			"If %q is a controller, add it to super.users", from.Principal)
	case req.ResponseKind() == nil && a.Authorize(from, req).Request == nil:
		return fmt.Errorf("%q may not send the requests of a node. If it is one, add it to super.users", from.Principal)
	}
	return nil
}

// mayDescribeControllers reports whether a sender may use DescribeCluster here. Kafka requires ALTER. New
// nodes need it for the cluster id.
func (r accessRules) mayDescribeControllers(from wire.Sender) bool {
	a := r.authorizer
	return (a.IsNode(from) && !a.ReportOnly) ||
		a.Permissions(from, int16(kmsg.DescribeCluster)).Require(wire.ClusterAction(kmsg.ACLOperationAlter))
}

// authorize returns the allowed part of a request. A request of this node itself, with from nil, is allowed.
func (r accessRules) authorize(from *wire.Sender, req kmsg.Request) wire.Authorization {
	switch {
	case r.authorizer == nil || from == nil:
		return wire.Authorization{Request: req}
	case req.Key() == int16(kmsg.DescribeCluster) && !r.mayDescribeControllers(*from):
		return wire.Authorization{Refusal: wire.DeniedResponse(req, kerr.ClusterAuthorizationFailed)}
	}
	return r.authorizer.Authorize(*from, req)
}

// edited applies the edits of an authorization to a response, which may be nil.
func (r accessRules) edited(from *wire.Sender, edits wire.Edits, resp kmsg.Response) kmsg.Response {
	if edits != nil && resp != nil {
		edits.Apply(r.authorizer.Permissions(*from, resp.Key()), resp)
	}
	return resp
}

// warnOfSettings logs the settings of the authorizer that an operator may not have intended.
func (r accessRules) warnOfSettings() {
	switch a := r.authorizer; {
	case a == nil && r.node.Image.ACLs().Len() > 0:
		r.node.Out.Logf(env.Warn,
			"the cluster has ACLs, but this node does not enforce them: set authorizer.class.name")
	case a != nil && a.ReportOnly:
		r.node.Out.Logf(env.Warn,
			"ACLs are not enforced: odradek.acl.report.only is true. Actions that would be denied are logged")
	}
}

// isTenant reports whether a sender is neither an administrator nor a node.
func (r accessRules) isTenant(from wire.Sender) bool { return r.authorizer.Client(from).IsTenant }
