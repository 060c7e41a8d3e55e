package config

import (
	"fmt"
	"strings"
)

// StandardAuthorizer is the value of authorizer.class.name that enables ACLs.
const StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

// aclKeys configure the authorizer.
var aclKeys = []Key{
	{"allow.everyone.if.no.acl.found", boolean, new("false"), nil, Supported | Unlisted,
		"Whether every client may use a resource that no ACL is about."},
	{"odradek.acl.log.allowed", boolean, new("false"), nil, Supported | Unlisted,
		"Whether the audit log has allowed actions, too."},
	{"odradek.acl.report.only", boolean, new("false"), nil, Supported | Unlisted,
		"Whether denied actions are only logged, and still carried out."},
	{"super.users", text, new(""), principalList, Supported | Unlisted,
		"Principals that may do everything, separated by semicolons. The nodes must be among them."},
}

// authorizerClass accepts StandardAuthorizer or none. To ignore another class would allow everything.
func authorizerClass(v value) error {
	if v != "" && v != StandardAuthorizer {
		return fmt.Errorf("must be empty or %s: Odradek cannot run Java classes", StandardAuthorizer)
	}
	return nil
}

// principalList accepts the value of super.users.
func principalList(v value) error {
	for _, p := range SplitPrincipals(v.(string)) {
		if !strings.Contains(p, ":") {
			return fmt.Errorf("must have a type before each name: write User:%s", p)
		}
	}
	return nil
}

// SplitPrincipals returns the principals in the value of super.users.
func SplitPrincipals(list string) (principals []string) {
	for p := range strings.SplitSeq(list, ";") {
		p = strings.TrimSpace(p)
		if p != "" {
			principals = append(principals, p)
		}
	}
	return principals
}
