package tools

import (
	"bufio"
	"cmp"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/options"
)

var aclsTool = Tool{
	Command: options.Command{
		Name: "kafka-acls", Summary: "Manage access control lists.", Table: connectionOptions + controllerOption + `
	--list                                    Print ACLs.
	--add                                     Create ACLs.
	--remove                                  Delete ACLs.
	--force                                   Delete without confirmation.
	--cluster                                 Resource: the cluster.
	--topic <name> repeatable                 Resource: a topic, or * for all.
	--group <name> repeatable                 Resource: a group, or * for all.
	--transactional-id <id> repeatable        Resource: a transactional id, or * for all.
	--delegation-token <id> repeatable        Resource: a delegation token, or * for all.
	--user-principal <name> repeatable        Resource: the owner of delegation tokens.
	--resource-pattern-type <literal|prefixed|any|match> =literal  How the names match.
	--operation <name> =All repeatable        Read, Write, Create, Delete, Alter, Describe, ...
	--allow-principal <User:name> repeatable  A principal to allow.
	--deny-principal <User:name> repeatable   A principal to deny.
	--allow-host <address> =* repeatable      Address of the allowed principals.
	--deny-host <address> =* repeatable       Address of the denied principals.
	--principal [<User:name>] repeatable      List only the ACLs of this principal.
	--producer                                The operations that a producer needs.
	--idempotent                              With --producer: also IdempotentWrite on the cluster.
	--consumer                                The operations that a consumer needs.`,
	},
	check: checkACLsOptions,
	run:   withAdmin(actions{"list": listACLs, "add": addACLs, "remove": removeACLs}.byOption),
	report: func(c *call, err error) int {
		c.printf("Error while executing ACL command: %v\n", err)
		return 1
	},
}

func checkACLsOptions(c *call) error {
	return cmp.Or(
		usageIf(c.Count("bootstrap-server", "bootstrap-controller") == 2,
			"Only one of --bootstrap-server or --bootstrap-controller must be specified"),
		usageIf(!c.Has("bootstrap-server", "bootstrap-controller"),
			"One of --bootstrap-server or --bootstrap-controller must be specified"),
		usageIf(c.Count("list", "add", "remove") != 1,
			"Command must include exactly one action: --list, --add, --remove. "),
		c.Exclude("list", "producer", "consumer", "allow-host", "allow-principal", "deny-host", "deny-principal"),
		c.Exclude("producer", "operation", "deny-principal", "deny-host"),
		c.Exclude("consumer", "operation", "deny-principal", "deny-host"),
		usageIf(c.Has("principal") && !c.Has("list"), "The --principal option is only available if --list is set"),
		usageIf(c.Has("producer") && !c.Has("topic"), "With --producer you must specify a --topic"),
		usageIf(c.Has("idempotent") && !c.Has("producer"),
			"The --idempotent option is only available if --producer is set"),
		usageIf(c.Has("consumer") &&
			(c.Count("topic", "group") < 2 || (!c.Has("producer") && c.Has("cluster", "transactional-id"))),
			"With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id "+
				"option should be specified."))
}

// fetchACLs returns the ACLs of the resources that match one of the filters.
func fetchACLs(c *call, filters ...aclResource) (aclSet, error) {
	all := aclSet{}
	return all, untilError(filters, func(f aclResource) error {
		req := kmsg.DescribeACLsRequest{
			ResourceType: f.kind, ResourceName: choose(f.kind == kmsg.ACLResourceTypeAny, nil, &f.name),
			ResourcePatternType: f.pattern, Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny,
		}
		resp, err := req.RequestWith(c.admin.Context(), c.admin)
		if err == nil {
			all.addResponse(resp)
		}
		return err
	})
}

func listACLs(c *call) error {
	filters := namedResources(c)
	if filters == nil {
		filters = []aclResource{{kind: kmsg.ACLResourceTypeAny, pattern: kmsg.ACLResourcePatternTypeAny}}
	}
	all, err := fetchACLs(c, filters...)
	if err := cmp.Or(checkPrincipals(c), err); err != nil {
		return err
	}
	for _, principal := range trimmedValues(c, "principal") {
		c.printf("ACLs for principal `%s`\n", principal)
		printACLs(c, all, principal)
	}
	if c.Text("principal") == "" {
		printACLs(c, all, "")
	}
	return nil
}

// printACLs prints the ACLs of one principal, or of all for "".
func printACLs(c *call, all aclSet, principal string) {
	for _, r := range all.resources() {
		entries := filtered(all[r], func(e aclEntry) bool { return principal == "" || e.principal == principal })
		if len(entries) > 0 {
			c.printf("Current ACLs for resource `%s`:\n%s\n", r, formatEntries(entries))
		}
	}
}

func addACLs(c *call) error {
	all, err := requestedACLs(c)
	pattern := patternType(c)
	if err := cmp.Or(
		usageIf(pattern == kmsg.ACLResourcePatternTypeAny || pattern == kmsg.ACLResourcePatternTypeMatch,
			"A '--resource-pattern-type' value of '%s' is not valid when adding acls.", pattern),
		err, usageIf(!c.Has("allow-principal", "deny-principal"),
			"You must specify one of: --allow-principal, --deny-principal when trying to add ACLs."),
	); err != nil {
		return err
	}
	return untilError(all.resources(), func(r aclResource) error { return addEntries(c, r, all[r]) })
}

func addEntries(c *call, r aclResource, entries []aclEntry) error {
	existing, err := fetchACLs(c, r)
	added := without(entries, existing[r]...)
	for _, e := range without(entries, added...) {
		c.printf("Acl (pattern=%s, entry=%s) already exists.\n", r, e)
	}
	if err != nil || len(added) == 0 {
		return err
	}
	c.printf("Adding ACLs for resource `%s`: \n %s\n", r, formatEntries(added))
	return c.admin.Do(&kmsg.CreateACLsRequest{Creations: mapped(added, func(e aclEntry) kmsg.CreateACLsRequestCreation {
		return kmsg.CreateACLsRequestCreation{
			ResourceType: r.kind, ResourceName: r.name, ResourcePatternType: r.pattern,
			Principal: e.principal, Host: e.host, Operation: e.operation, PermissionType: e.permission,
		}
	})})
}

func removeACLs(c *call) error {
	all, err := requestedACLs(c)
	if err != nil {
		return err
	}
	replies := bufio.NewScanner(c.Stdin)
	return untilError(all.resources(), func(r aclResource) error {
		if !c.Has("force") {
			c.println(removalPrompt(r, all[r]))
			if hasReply := replies.Scan(); !strings.EqualFold(replies.Text(), "y") {
				return failIf(!hasReply, "there is no confirmation on standard input: use --force")
			}
		}
		return removeEntries(c, r, all[r])
	})
}

func removalPrompt(r aclResource, entries []aclEntry) string {
	if len(entries) == 0 {
		return fmt.Sprintf("Are you sure you want to delete all ACLs for resource filter `%s`? (y/n)", r)
	}
	return fmt.Sprintf("Are you sure you want to remove ACLs: \n %s from resource filter `%s`? (y/n)",
		formatEntries(entries), r)
}

// removeEntries deletes all ACLs of the resource if no entries are given.
func removeEntries(c *call, r aclResource, entries []aclEntry) error {
	whole := kmsg.DeleteACLsRequestFilter{ResourceType: r.kind, ResourceName: &r.name, ResourcePatternType: r.pattern,
		Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny}
	filters := mapped(entries, func(e aclEntry) kmsg.DeleteACLsRequestFilter {
		f := whole
		f.Principal, f.Host, f.Operation, f.PermissionType = &e.principal, &e.host, e.operation, e.permission
		return f
	})
	if len(filters) == 0 {
		filters = append(filters, whole)
	}
	return c.admin.Do(&kmsg.DeleteACLsRequest{Filters: filters})
}
