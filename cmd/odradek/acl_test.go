package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/node/config"
)

func TestExplainPrintsTheDecidingRule(t *testing.T) {
	addr := startNode(t, "authorizer.class.name="+config.StandardAuthorizer, "super.users=User:ANONYMOUS;User:root",
		"allow.everyone.if.no.acl.found=TRUE")
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	acls := kadm.NewACLs().Topics("ord").ResourcePatternType(kadm.ACLPatternPrefixed).Operations(kadm.OpRead).
		Allow("User:alice").AllowHosts("*").Deny("User:*").DenyHosts("10.0.0.0/8")
	if _, err := kadm.NewClient(cl).CreateACLs(t.Context(), acls); err != nil {
		t.Fatal(err)
	}
	for flags, want := range map[string]string{
		"User:alice --operation Describe --topic orders":             `allowed: ALLOW "User:alice" from "*" to READ on PREFIXED TOPIC "ord"`,
		"User:alice --operation Read --topic orders --host 10.1.2.3": `denied: DENY "User:*" from "10.0.0.0/8"`,
		"User:alice --operation Write --topic orders":                "denied: none of the resource's ACLs allows it",
		"User:alice --operation Read --group orders":                 "allowed: the resource has no ACLs, and allow.everyone",
		"User:root --operation ClusterAction --cluster":              "allowed: the principal is in super.users",
		"alice --operation Read --topic orders":                      "write it like User:alice",
		"User:alice --operation Consume --topic orders":              "not a single operation",
	} {
		out, errs, code, _ := odradekCLI(addr).exec("", strings.Fields("acl explain --principal "+flags))
		if !strings.Contains(out+errs, want) || (code == 0) != strings.HasPrefix(want, "allowed") {
			t.Errorf("%s: want %q, got exit code %d and\n%s%s", flags, want, code, out, errs)
		}
	}
}
