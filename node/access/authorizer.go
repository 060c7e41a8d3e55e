package access

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/machine"
	"odradek/node/wire"
)

// Metadata is a machine's image of the metadata.
type Metadata interface {
	ACLs() *Set
	TopicName(id [16]byte) string // "": there is no such topic
	HasTopic(name string) bool
}

// Authorizer decides the requests that one machine gets.
type Authorizer struct {
	Policy
	ReportOnly bool // denied actions are logged and carried out

	metadata Metadata
	audit    *auditLog

	// Used for every request, to save memory.
	client client
	result wire.Authorization
}

// NewAuthorizer returns the authorizer of a machine, or nil if the node has none.
func NewAuthorizer(c *config.Broker, metadata Metadata, m *machine.Machine) *Authorizer {
	if c.Text(config.AuthorizerClassName) == "" {
		return nil
	}
	return &Authorizer{
		Policy:     Policy{config.SplitPrincipals(c.Text(config.SuperUsers)), c.Bool(config.AllowEveryoneIfNoACLFound)},
		ReportOnly: c.Bool(config.OdradekACLReportOnly),
		metadata:   metadata, audit: newAuditLog(m, c.Bool(config.OdradekACLLogAllowed)),
	}
}

// Authorize applies the access rules of its API to a request.
func (a *Authorizer) Authorize(from wire.Sender, req kmsg.Request) wire.Authorization {
	a.result.Authorize(a.Permissions(from, req.Key()), req)
	result := a.result
	a.result = wire.Authorization{} // the request may be large
	return result
}

// Permissions returns those of a client in a request with an API key. They are valid until the next call
// of the authorizer.
//
// Changes of ACLs are enforced in report-only mode, too: no client depends on them yet. That prevents
// mistakes, not attacks (see docs/operate/acls.md).
func (a *Authorizer) Permissions(from wire.Sender, key int16) wire.Permissions {
	enforced := !a.ReportOnly || key == int16(kmsg.CreateACLs) || key == int16(kmsg.DeleteACLs)
	a.client = client{a.metadata, a, from, key, enforced}
	return &a.client
}

// IsNode reports whether a sender may act as a node of the cluster. The authorizer may be nil.
func (a *Authorizer) IsNode(from wire.Sender) bool {
	return a == nil || a.ReportOnly ||
		a.Decide(a.metadata.ACLs(), &from, wire.ClusterAction(kmsg.ACLOperationClusterAction)).Allowed
}

// Client returns a sender as the shared limits see it. Every principal is a tenant, unless it may change ACLs or
// quotas, or act as a node. The authorizer may be nil: then every principal is one, except the anonymous user.
func (a *Authorizer) Client(from wire.Sender) limit.Client {
	if a == nil {
		return limit.Client{Principal: from.Principal, IsTenant: from.Principal != Anonymous && from.Principal != ""}
	}
	may := func(op kmsg.ACLOperation) bool {
		return a.Decide(a.metadata.ACLs(), &from, wire.ClusterAction(op)).Allowed
	}
	isPrivileged := may(kmsg.ACLOperationAlter) || may(kmsg.ACLOperationAlterConfigs) ||
		may(kmsg.ACLOperationClusterAction)
	return limit.Client{Principal: from.Principal, IsTenant: !isPrivileged}
}

// SeesNone reports whether every list of a type of resource is empty for a sender. The authorizer may be nil.
func (a *Authorizer) SeesNone(from wire.Sender, of kmsg.ACLResourceType) bool {
	return a != nil && !a.ReportOnly && a.AllowsNone(a.metadata.ACLs(), &from, kmsg.ACLOperationDescribe, of)
}

// client implements wire.Permissions.
type client struct {
	Metadata
	authorizer *Authorizer
	from       wire.Sender
	key        int16
	enforced   bool
}

func (c *client) Require(action wire.Action) bool {
	d := c.authorizer.Decide(c.ACLs(), &c.from, action)
	c.authorizer.audit.record(c, action, d)
	return d.Allowed || !c.enforced
}

func (c *client) Has(action wire.Action) bool {
	d := c.authorizer.Decide(c.ACLs(), &c.from, action)
	if d.Allowed {
		c.authorizer.audit.record(c, action, d)
	}
	return d.Allowed
}

func (c *client) HasAny(op kmsg.ACLOperation, of kmsg.ACLResourceType) bool {
	return c.authorizer.AllowsAny(c.ACLs(), &c.from, op, of)
}

func (c *client) Sees(action wire.Action) bool {
	return !c.enforced || c.authorizer.Decide(c.ACLs(), &c.from, action).Allowed
}

// DescribeACLs returns the ACLs that a request selects. The authorizer may be nil. The response is nil if
// the request is invalid: Kafka then closes the connection.
func (a *Authorizer) DescribeACLs(req *kmsg.DescribeACLsRequest) kmsg.Response {
	if a == nil || !wire.ValidACLs(req) {
		return wire.NoAuthorizerResponse(req)
	}
	resp := &kmsg.DescribeACLsResponse{ErrorMessage: new(string)}
	var r *kmsg.DescribeACLsResponseResource
	for _, e := range a.metadata.ACLs().Find(Filter{
		ResourceType: req.ResourceType, ResourceName: req.ResourceName, ResourcePatternType: req.ResourcePatternType,
		Principal: req.Principal, Host: req.Host, Operation: req.Operation, PermissionType: req.PermissionType,
	}) {
		if r == nil || r.ResourceType != e.Type || r.ResourceName != e.Name || r.ResourcePatternType != e.Pattern {
			resp.Resources = append(resp.Resources, kmsg.DescribeACLsResponseResource{
				ResourceType: e.Type, ResourceName: e.Name, ResourcePatternType: e.Pattern,
			})
			r = &resp.Resources[len(resp.Resources)-1]
		}
		r.ACLs = append(r.ACLs, kmsg.DescribeACLsResponseResourceACL{
			Principal: e.Principal, Host: e.Host, Operation: e.Operation, PermissionType: e.Permission,
		})
	}
	return resp
}

// Denials returns the number of actions that were denied. The authorizer may be nil.
func (a *Authorizer) Denials() int64 {
	if a == nil {
		return 0
	}
	return a.audit.denials
}
