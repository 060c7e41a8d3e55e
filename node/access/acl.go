package access

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// ACL allows or denies a principal at a host an operation on the resources that match a pattern.
type ACL struct {
	Type       kmsg.ACLResourceType
	Name       string                      // a literal "*" matches all resources of the type
	Pattern    kmsg.ACLResourcePatternType // literal or prefixed
	Principal  string                      // "User:*" matches all principals
	Host       string                      // an IP address, a range in CIDR notation (KIP-1276), or "*"
	Operation  kmsg.ACLOperation
	Permission kmsg.ACLPermissionType
}

const (
	wildcard          = "*"
	wildcardPrincipal = "User:*"

	literal  = kmsg.ACLResourcePatternTypeLiteral
	prefixed = kmsg.ACLResourcePatternTypePrefixed
	allow    = kmsg.ACLPermissionTypeAllow
	deny     = kmsg.ACLPermissionTypeDeny

	lastResourceType = kmsg.ACLResourceTypeUser
	lastOperation    = kmsg.ACLOperation(15) // TWO_PHASE_COMMIT (KIP-939)
)

func (a ACL) String() string {
	return fmt.Sprintf("%v %q from %q to %v on %v %v %q",
		a.Permission, a.Principal, a.Host, a.Operation, a.Pattern, a.Type, a.Name)
}

// Check returns an error if the ACL cannot be created.
func (a ACL) Check() error {
	switch {
	case a.Type <= kmsg.ACLResourceTypeAny || a.Type > lastResourceType:
		return fmt.Errorf("an ACL cannot have the resource type %v", a.Type)
	case a.Pattern != literal && a.Pattern != prefixed:
		return fmt.Errorf("the pattern type is %v and must be LITERAL or PREFIXED", a.Pattern)
	case a.Operation <= kmsg.ACLOperationAny || a.Operation > lastOperation:
		return fmt.Errorf("an ACL cannot have the operation %v", a.Operation)
	case a.Permission != allow && a.Permission != deny:
		return fmt.Errorf("the permission type is %v and must be ALLOW or DENY", a.Permission)
	case max(len(a.Name), len(a.Principal), len(a.Host)) > 1<<15-1:
		return errors.New("resource name, principal and host must not be longer than 32767 bytes")
	case a.Name == "":
		return errors.New("the resource name is empty")
	case a.Type == kmsg.ACLResourceTypeCluster && a.Name != wire.ClusterName:
		return errors.New("the name of the cluster resource must be " + wire.ClusterName)
	}
	return cmp.Or(CheckPrincipal(a.Principal), checkHost(a.Host))
}

func checkHost(host string) error {
	if host == "" {
		return errors.New("the host is empty: write * for all hosts")
	}
	if p, err := netip.ParsePrefix(host); strings.Contains(host, "/") && (err != nil || p.Addr().Is4In6()) {
		return fmt.Errorf("the host %.100q is not a range like 10.0.0.0/8 or 2001:db8::/32", host)
	}
	return nil
}

// covers reports whether the ACL is about an operation. One that allows may imply another operation; one
// that denies does not.
func (a *ACL) covers(op kmsg.ACLOperation) bool {
	switch a.Operation {
	case op, kmsg.ACLOperationAll:
		return true
	case kmsg.ACLOperationRead, kmsg.ACLOperationWrite, kmsg.ACLOperationDelete, kmsg.ACLOperationAlter:
		return a.Permission == allow && op == kmsg.ACLOperationDescribe
	case kmsg.ACLOperationAlterConfigs:
		return a.Permission == allow && op == kmsg.ACLOperationDescribeConfigs
	}
	return false
}

// compareACLs orders ACLs by their patterns, then by the other fields.
func compareACLs(a, b ACL) int {
	return cmp.Or(cmp.Compare(a.Type, b.Type), strings.Compare(a.Name, b.Name), cmp.Compare(a.Pattern, b.Pattern),
		strings.Compare(a.Principal, b.Principal), strings.Compare(a.Host, b.Host),
		cmp.Compare(a.Operation, b.Operation), cmp.Compare(a.Permission, b.Permission))
}
