package access

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/env"
	"odradek/node/wire"
)

func oneOf[T any](t *rapid.T, label string, all ...T) T { return rapid.SampledFrom(all).Draw(t, label) }

func TestAllowsNoneAgreesWithTheDecisionsForAllNames(t *testing.T) {
	const group, describe = kmsg.ACLResourceTypeGroup, kmsg.ACLOperationDescribe
	rapid.Check(t, func(t *rapid.T) {
		set := NewSet()
		for i := range rapid.IntRange(0, 5).Draw(t, "ACLs") {
			set.Add(env.UUID{byte(i)}, ACL{
				Type:       oneOf(t, "type", group, group, kmsg.ACLResourceTypeTopic),
				Name:       oneOf(t, "name", "*", "a", "ab", "b"),
				Pattern:    oneOf(t, "pattern", literal, prefixed),
				Principal:  oneOf(t, "principal", "User:alice", "User:*", "User:bob"),
				Host:       oneOf(t, "host", "*", "10.0.0.0/8", "10.0.0.2"),
				Operation:  oneOf(t, "operation", describe, kmsg.ACLOperationRead, kmsg.ACLOperationCreate),
				Permission: oneOf(t, "permission", allow, deny),
			})
		}
		policy := Policy{SuperUsers: []string{"User:admin"}, AllowIfNoACL: rapid.Bool().Draw(t, "default")}
		from := &wire.Sender{Principal: oneOf(t, "client", "User:alice", "User:alice", "User:admin"), Host: "10.0.0.1"}
		names := []string{"*", "*x", "a", "ax", "ab", "abx", "b", "bx", "x"}
		allowsOne := slices.ContainsFunc(names, func(name string) bool {
			return policy.Decide(set, from, wire.Action{Operation: describe, Type: group, Name: name}).Allowed
		})
		if policy.AllowsNone(set, from, describe, group) == allowsOne {
			t.Fatalf("a name is allowed: %v, with %v", allowsOne, set.All())
		}
	})
}
