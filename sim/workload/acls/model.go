package acls

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This is a model of Kafka's StandardAuthorizer (KIP-801, KIP-1276) that searches a plain list. It shares no code with
// package access.

// Short names of operations, types of resources, and types of patterns.
const (
	opAll             = kmsg.ACLOperationAll
	opRead            = kmsg.ACLOperationRead
	opWrite           = kmsg.ACLOperationWrite
	opCreate          = kmsg.ACLOperationCreate
	opDelete          = kmsg.ACLOperationDelete
	opAlter           = kmsg.ACLOperationAlter
	opDescribe        = kmsg.ACLOperationDescribe
	opClusterAction   = kmsg.ACLOperationClusterAction
	opDescribeConfigs = kmsg.ACLOperationDescribeConfigs
	opAlterConfigs    = kmsg.ACLOperationAlterConfigs
	opIdempotentWrite = kmsg.ACLOperationIdempotentWrite

	topicType   = kmsg.ACLResourceTypeTopic
	groupType   = kmsg.ACLResourceTypeGroup
	clusterType = kmsg.ACLResourceTypeCluster
	txnType     = kmsg.ACLResourceTypeTransactionalId

	allowACL = kmsg.ACLPermissionTypeAllow
	denyACL  = kmsg.ACLPermissionTypeDeny

	literalPattern  = kmsg.ACLResourcePatternTypeLiteral
	prefixedPattern = kmsg.ACLResourcePatternTypePrefixed
)

// operationsOf has the operations that each type of resource supports (Kafka's AclEntry.supportedOperations).
var operationsOf = map[kmsg.ACLResourceType][]kmsg.ACLOperation{
	topicType:   {opRead, opWrite, opCreate, opDelete, opAlter, opDescribe, opDescribeConfigs, opAlterConfigs},
	groupType:   {opRead, opDelete, opDescribe, opDescribeConfigs, opAlterConfigs},
	clusterType: {opCreate, opAlter, opDescribe, opClusterAction, opDescribeConfigs, opAlterConfigs, opIdempotentWrite},
	txnType:     {opWrite, opDescribe},
}

// impliedBy has the operations that allow another one, too.
var impliedBy = map[kmsg.ACLOperation][]kmsg.ACLOperation{
	opDescribe:        {opRead, opWrite, opDelete, opAlter},
	opDescribeConfigs: {opAlterConfigs},
}

// aclResource is something to which access can be granted.
type aclResource struct {
	kind kmsg.ACLResourceType
	name string
}

var clusterResource = aclResource{clusterType, "kafka-cluster"}

func (r aclResource) String() string { return fmt.Sprintf("%v %s", r.kind, r.name) }

// acl is an entry of the model.
type acl struct {
	resource        aclResource
	pattern         kmsg.ACLResourcePatternType
	principal, host string
	op              kmsg.ACLOperation
	permission      kmsg.ACLPermissionType
}

func (a acl) String() string {
	return fmt.Sprintf("{%v %s from %s to %v %v %v}", a.permission, a.principal, a.host, a.op, a.pattern, a.resource)
}

func (a acl) isDenial() bool { return a.permission == denyACL }

func (a acl) isWildcard() bool { return a.pattern == literalPattern && a.resource.name == "*" }

// matchesName reports whether the pattern matches a name of its type.
func (a acl) matchesName(name string) bool {
	if a.pattern == prefixedPattern {
		return strings.HasPrefix(name, a.resource.name)
	}
	return a.isWildcard() || a.resource.name == name
}

func (a acl) isAbout(r aclResource) bool { return a.resource.kind == r.kind && a.matchesName(r.name) }

// aclClient is the sender of requests.
type aclClient struct{ principal, host string }

func (a acl) appliesTo(c aclClient) bool {
	if a.principal != c.principal && a.principal != "User:*" {
		return false
	}
	if strings.Contains(a.host, "/") {
		return netip.MustParsePrefix(a.host).Contains(netip.MustParseAddr(c.host))
	}
	return a.host == "*" || a.host == c.host
}

// decide returns what the ACLs say about an operation of a client that is not a super user, and whether any of them is
// about the resource.
func decide(acls []acl, c aclClient, op kmsg.ACLOperation, r aclResource) (isAllowed, hasACLs bool) {
	for _, a := range acls {
		if !a.isAbout(r) {
			continue
		}
		hasACLs = true
		isNamed := a.op == op || a.op == opAll
		switch {
		case !a.appliesTo(c):
		case a.isDenial() && isNamed:
			return false, true
		case !a.isDenial() && (isNamed || slices.Contains(impliedBy[op], a.op)):
			isAllowed = true
		}
	}
	return isAllowed, hasACLs
}

// mayWriteAnyTopic reports whether an ACL allows it for a pattern that no ACL denies as a whole
// (Authorizer.authorizeByResourceType).
func mayWriteAnyTopic(acls []acl, c aclClient) bool {
	own := slices.DeleteFunc(slices.Clone(acls), func(a acl) bool {
		return a.resource.kind != topicType || !a.appliesTo(c) || (a.op != opWrite && a.op != opAll)
	})
	return slices.ContainsFunc(own, func(allowed acl) bool {
		overrules := func(a acl) bool {
			isWider := a.pattern == prefixedPattern || allowed.pattern == literalPattern
			isMatch := isWider && !allowed.isWildcard() && a.matchesName(allowed.resource.name)
			return a.isDenial() && (a.isWildcard() || isMatch)
		}
		return !allowed.isDenial() && !slices.ContainsFunc(own, overrules)
	})
}

// aclFilter selects ACLs to be described or deleted.
type aclFilter = kmsg.DeleteACLsRequestFilter

// anyACL selects all ACLs.
var anyACL = aclFilter{
	ResourceType: kmsg.ACLResourceTypeAny, ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
	Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny,
}

// isSelectedBy follows Kafka's AclBindingFilter.
func (a acl) isSelectedBy(f aclFilter) bool {
	isMatch := f.ResourcePatternType == kmsg.ACLResourcePatternTypeMatch
	switch {
	case f.ResourceType != anyACL.ResourceType && f.ResourceType != a.resource.kind,
		f.ResourcePatternType != anyACL.ResourcePatternType && !isMatch && f.ResourcePatternType != a.pattern,
		f.Principal != nil && *f.Principal != a.principal,
		f.Host != nil && *f.Host != a.host,
		f.Operation != anyACL.Operation && f.Operation != a.op,
		f.PermissionType != anyACL.PermissionType && f.PermissionType != a.permission:
		return false
	case f.ResourceName == nil:
		return true
	case isMatch:
		return a.matchesName(*f.ResourceName)
	}
	return *f.ResourceName == a.resource.name
}

// selectedACLs returns the ACLs that a filter selects.
func selectedACLs(acls []acl, f aclFilter) []acl {
	return slices.DeleteFunc(slices.Clone(acls), func(a acl) bool { return !a.isSelectedBy(f) })
}
