package hostile

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Role says which permissions the hostile client has.
type Role string

// Roles.
const (
	NoLogin       Role = "no-login" // in the simulator, which has no logins, it is NoPermissions
	NoPermissions Role = "no-permissions"
	Tenant        Role = "tenant" // all operations on the names that begin with OwnPrefix
	// the same on all names but the victim's and internal ones; it may describe the cluster
	AnyName   Role = "any-name"
	SuperUser Role = "super-user" // it may change all data, and act as a node; nodes must only keep running
)

// Roles are all roles.
var Roles = []Role{Tenant, NoPermissions, AnyName, SuperUser, NoLogin}

// protectedPrefixes begin the names that AnyName may not use.
var protectedPrefixes = []string{victim, "__"}

// user returns the user as which a role logs in, or "".
func (r Role) user() string {
	switch r {
	case NoLogin:
		return ""
	case SuperUser:
		return Admin
	}
	return Attacker
}

// mayCreate reports whether the role may create a topic, group or transaction with a name.
func (r Role) mayCreate(name string) bool {
	isProtected := strings.HasPrefix(name, protectedPrefixes[0]) || strings.HasPrefix(name, protectedPrefixes[1])
	return (r == Tenant && strings.HasPrefix(name, OwnPrefix)) || (r == AnyName && !isProtected)
}

// ACLs returns the request that gives the role its permissions.
func (r Role) ACLs() *kmsg.CreateACLsRequest {
	const (
		literal, prefixed = kmsg.ACLResourcePatternTypeLiteral, kmsg.ACLResourcePatternTypePrefixed
		allow, deny       = kmsg.ACLPermissionTypeAllow, kmsg.ACLPermissionTypeDeny
	)
	req := &kmsg.CreateACLsRequest{Version: 3}
	add := func(
		p kmsg.ACLPermissionType, op kmsg.ACLOperation, of kmsg.ACLResourceType, match kmsg.ACLResourcePatternType,
		name string,
	) {
		req.Creations = append(req.Creations, kmsg.CreateACLsRequestCreation{
			Principal: "User:" + Attacker, Host: "*", PermissionType: p, Operation: op,
			ResourceType: of, ResourcePatternType: match, ResourceName: name,
		})
	}
	for _, of := range []kmsg.ACLResourceType{
		kmsg.ACLResourceTypeTopic, kmsg.ACLResourceTypeGroup, kmsg.ACLResourceTypeTransactionalId,
	} {
		switch r {
		case Tenant:
			add(allow, kmsg.ACLOperationAll, of, prefixed, OwnPrefix)
		case AnyName:
			add(allow, kmsg.ACLOperationAll, of, literal, "*")
			for _, prefix := range protectedPrefixes {
				add(deny, kmsg.ACLOperationAll, of, prefixed, prefix)
			}
		}
	}
	if r == AnyName {
		add(allow, kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeCluster, literal, "kafka-cluster")
		add(allow, kmsg.ACLOperationDescribeConfigs, kmsg.ACLResourceTypeCluster, literal, "kafka-cluster")
	}
	return req
}
