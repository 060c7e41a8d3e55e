package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/node/access"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
)

// aclCmd holds the commands for ACLs. Kafka's kafka-acls creates, lists and deletes them.
type aclCmd struct {
	Explain aclExplainCmd `cmd:"" help:"Print the rule that allows or denies an action. Exits with 1 if it is denied."`
}

// aclExplainCmd decides an action with the ACLs and the settings of a broker.
type aclExplainCmd struct {
	cluster.Flags
	Principal       string     `required:"" help:"The client's principal." placeholder:"User:NAME"`
	Operation       string     `required:"" help:"Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs or IdempotentWrite."`
	Host            netip.Addr `help:"The client's IP address. Without it, only ACLs for all hosts count." placeholder:"IP"`
	Topic           string     `xor:"resource" required:"" help:"The action is on this topic."`
	Group           string     `xor:"resource" required:"" help:"The action is on this group."`
	TransactionalID string     `xor:"resource" required:"" name:"transactional-id" help:"The action is on this transactional id."`
	Cluster         bool       `xor:"resource" required:"" help:"The action is on the cluster."`
}

// Run prints the decision.
func (c *aclExplainCmd) Run() error {
	action, err := c.action()
	if err != nil {
		return err
	}
	return c.WithClient(func(ctx context.Context, cl *kgo.Client) error {
		acls, err := fetchACLs(ctx, cl, action)
		if errors.Is(err, kerr.SecurityDisabled) {
			fmt.Println("allowed: the broker has no authorizer (authorizer.class.name)")
			return nil
		} else if err != nil {
			return fmt.Errorf("describe the ACLs, which needs DESCRIBE on the cluster: %w", err)
		}
		settings, err := fetchBrokerSettings(ctx, kadm.NewClient(cl))
		if err != nil {
			return fmt.Errorf("read super.users, which needs DESCRIBE_CONFIGS on the cluster: %w", err)
		}
		if !c.explain(action, acls, settings) {
			os.Exit(1)
		}
		return nil
	})
}

// action returns the action that the flags name.
func (c *aclExplainCmd) action() (wire.Action, error) {
	op, err := kmsg.ParseACLOperation(c.Operation)
	if err != nil || op <= kmsg.ACLOperationAll {
		return wire.Action{}, fmt.Errorf("--operation %q is not a single operation such as Read or Write", c.Operation)
	}
	a := wire.TopicAction(op, c.Topic)
	switch {
	case c.Cluster:
		a = wire.ClusterAction(op)
	case c.Group != "":
		a.Type, a.Name = kmsg.ACLResourceTypeGroup, c.Group
	case c.TransactionalID != "":
		a.Type, a.Name = kmsg.ACLResourceTypeTransactionalId, c.TransactionalID
	}
	return a, access.CheckPrincipal(c.Principal)
}

// explain prints the deciding rule and the ACLs of the resource, and reports whether the action is allowed.
func (c *aclExplainCmd) explain(action wire.Action, acls *access.Set, settings map[string]string) bool {
	policy := access.Policy{
		SuperUsers:   config.SplitPrincipals(settings["super.users"]),
		AllowIfNoACL: settings["allow.everyone.if.no.acl.found"] == "true",
	}
	from := wire.Sender{Principal: c.Principal}
	if c.Host.IsValid() {
		from.Host = wire.HostOf(c.Host.String())
	}
	d := policy.Decide(acls, &from, action)
	fmt.Printf("%s: %s\n", map[bool]string{true: "allowed", false: "denied"}[d.Allowed], d.Rule())
	if !d.Allowed && settings["odradek.acl.report.only"] == "true" {
		fmt.Println("The broker only logs this: odradek.acl.report.only is true.")
	}
	if acls.Len() > 0 {
		fmt.Printf("ACLs of %v %q:\n", action.Type, action.Name)
	}
	for _, e := range acls.All() {
		if e.Host != "*" && from.Host == "" {
			fmt.Printf("  %v (ignored without --host)\n", e.ACL)
		} else {
			fmt.Printf("  %v\n", e.ACL)
		}
	}
	return d.Allowed
}

// fetchACLs returns the ACLs whose patterns match the resource of an action.
func fetchACLs(ctx context.Context, cl *kgo.Client, action wire.Action) (*access.Set, error) {
	req := kmsg.DescribeACLsRequest{
		ResourceType:        action.Type,
		ResourceName:        &action.Name,
		ResourcePatternType: kmsg.ACLResourcePatternTypeMatch,
		Operation:           kmsg.ACLOperationAny,
		PermissionType:      kmsg.ACLPermissionTypeAny,
	}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return nil, err
	}
	acls := access.NewSet()
	for _, r := range resp.Resources {
		for _, a := range r.ACLs {
			var id env.UUID // a response has none
			copy(id[:], strconv.Itoa(acls.Len()))
			acls.Add(id, access.ACL{Type: r.ResourceType, Name: r.ResourceName, Pattern: r.ResourcePatternType,
				Principal: a.Principal, Host: a.Host, Operation: a.Operation, Permission: a.PermissionType})
		}
	}
	return acls, kerr.ErrorForCode(resp.ErrorCode)
}

// fetchBrokerSettings returns the configuration of one broker.
func fetchBrokerSettings(ctx context.Context, adm *kadm.Client) (map[string]string, error) {
	m, err := adm.BrokerMetadata(ctx)
	if err != nil {
		return nil, err
	}
	described, err := adm.DescribeBrokerConfigs(ctx, m.Controller)
	settings := map[string]string{}
	for _, broker := range described {
		err = errors.Join(err, broker.Err)
		for _, c := range broker.Configs {
			settings[c.Key] = c.MaybeValue()
		}
	}
	return settings, err
}
