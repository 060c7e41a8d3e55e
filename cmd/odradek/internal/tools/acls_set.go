package tools

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/options"
)

// aclResource is the resource of an ACL, or a filter for resources.
type aclResource struct {
	kind    kmsg.ACLResourceType
	name    string
	pattern kmsg.ACLResourcePatternType
}

func (r aclResource) String() string {
	return fmt.Sprintf("ResourcePattern(resourceType=%s, name=%s, patternType=%s)", r.kind, r.name, r.pattern)
}

// aclEntry is an ACL without its resource.
type aclEntry struct {
	principal, host string
	operation       kmsg.ACLOperation
	permission      kmsg.ACLPermissionType
}

// twoPhaseCommit is the operation of KIP-939, for which kmsg has no name.
const twoPhaseCommit kmsg.ACLOperation = 15

func operationName(op kmsg.ACLOperation) string {
	return choose(op == twoPhaseCommit, "TWO_PHASE_COMMIT", op.String())
}

// parseOperation accepts DescribeConfigs and DESCRIBE_CONFIGS. Other names are ACLOperationUnknown.
func parseOperation(name string) kmsg.ACLOperation {
	op, _ := kmsg.ParseACLOperation(name)
	return choose(strings.EqualFold(strings.ReplaceAll(name, "_", ""), "TwoPhaseCommit"), twoPhaseCommit, op)
}

func (e aclEntry) String() string {
	return fmt.Sprintf("(principal=%s, host=%s, operation=%s, permissionType=%s)",
		e.principal, e.host, operationName(e.operation), e.permission)
}

// formatEntries returns sorted lines. The order of Kafka's tool changes from one run to the next.
func formatEntries(entries []aclEntry) string {
	return "\t" + join(distinct(texts(entries)), "\n\t") + "\n"
}

// aclSet has the entries of resources.
type aclSet map[aclResource][]aclEntry

func (s aclSet) resources() []aclResource {
	return slices.SortedFunc(maps.Keys(s), func(a, b aclResource) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.name, b.name), cmp.Compare(a.pattern, b.pattern))
	})
}

func (s aclSet) addResponse(resp *kmsg.DescribeACLsResponse) {
	for _, r := range resp.Resources {
		resource := aclResource{r.ResourceType, r.ResourceName, r.ResourcePatternType}
		for _, a := range r.ACLs {
			s[resource] = append(s[resource], aclEntry{a.Principal, a.Host, a.Operation, a.PermissionType})
		}
	}
}

// aclResourceTypes has the option of each type, and its operations: all, and those of --producer and --consumer.
var aclResourceTypes = map[kmsg.ACLResourceType]struct{ option, supported, producer, consumer string }{
	kmsg.ACLResourceTypeTopic: {
		"topic", "READ, WRITE, CREATE, DESCRIBE, DELETE, ALTER, DESCRIBE_CONFIGS, ALTER_CONFIGS, ALL",
		"WRITE, DESCRIBE, CREATE", "READ, DESCRIBE",
	},
	kmsg.ACLResourceTypeGroup: {
		"group", "READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS, ALL", "", "READ",
	},
	kmsg.ACLResourceTypeCluster: {
		"cluster", "CREATE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE, ALTER, DESCRIBE, ALL",
		"", "",
	},
	kmsg.ACLResourceTypeTransactionalId: {
		"transactional-id", "DESCRIBE, WRITE, TWO_PHASE_COMMIT, ALL", "WRITE, DESCRIBE", "",
	},
	kmsg.ACLResourceTypeDelegationToken: {"delegation-token", "DESCRIBE, ALL", "", ""},
	kmsg.ACLResourceTypeUser:            {"user-principal", "CREATE_TOKENS, DESCRIBE_TOKENS, ALL", "", ""},
}

func trimmedValues(c *call, option string) []string {
	return distinct(mapped(c.All(option), strings.TrimSpace))
}

func patternType(c *call) kmsg.ACLResourcePatternType {
	pattern, _ := kmsg.ParseACLResourcePatternType(c.Text("resource-pattern-type")) // one of the option's choices
	return pattern
}

// namedResources returns the resources on the command line.
func namedResources(c *call) (all []aclResource) {
	for _, kind := range sortedKeys(aclResourceTypes) {
		for _, name := range trimmedValues(c, aclResourceTypes[kind].option) {
			all = append(all, aclResource{kind, name, patternType(c)})
		}
	}
	if c.Has("idempotent") || (c.Has("cluster") && patternType(c) == kmsg.ACLResourcePatternTypeLiteral) {
		all = append(all, aclResource{kmsg.ACLResourceTypeCluster, "kafka-cluster", kmsg.ACLResourcePatternTypeLiteral})
	}
	return all
}

// requestedACLs returns the ACLs on the command line. Without principals the resources have no entries.
func requestedACLs(c *call) (aclSet, error) {
	all := aclSet{}
	for _, r := range namedResources(c) {
		supported := aclResourceTypes[r.kind].supported
		for _, op := range distinct(mapped(requestedOperations(c, r.kind), parseOperation)) {
			all[r] = slices.Concat(all[r], requestedEntries(c, op, kmsg.ACLPermissionTypeAllow),
				requestedEntries(c, op, kmsg.ACLPermissionTypeDeny))
			if len(all[r]) > 0 && !slices.Contains(splitList(supported), operationName(op)) {
				return nil, options.Usagef("ResourceType %s only supports operations [%s]", r.kind, supported)
			}
		}
	}
	return all, cmp.Or(checkPrincipals(c),
		usageIf(len(all) == 0, "You must provide at least one resource: "+
			"--topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>"))
}

func requestedOperations(c *call, kind kmsg.ACLResourceType) []string {
	switch t := aclResourceTypes[kind]; {
	case kind == kmsg.ACLResourceTypeCluster && c.Has("idempotent"):
		return []string{"IDEMPOTENT_WRITE"}
	case c.Has("producer", "consumer"):
		return splitList(choose(c.Has("producer"), t.producer, "") + "," + choose(c.Has("consumer"), t.consumer, ""))
	}
	return trimmedValues(c, "operation")
}

func requestedEntries(c *call, op kmsg.ACLOperation, permission kmsg.ACLPermissionType) (all []aclEntry) {
	prefix := strings.ToLower(permission.String())
	for _, principal := range trimmedValues(c, prefix+"-principal") {
		for _, host := range trimmedValues(c, prefix+"-host") {
			all = append(all, aclEntry{principal, host, op, permission})
		}
	}
	return all
}

func checkPrincipals(c *call) error {
	return untilError(slices.Concat(c.All("principal"), c.All("allow-principal"), c.All("deny-principal")),
		func(principal string) error {
			return failIf(!strings.Contains(principal, ":"),
				"expected a string in format principalType:principalName but got %s", principal)
		})
}
