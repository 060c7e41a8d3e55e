package access

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/wire"
)

const manyACLs = 10000

// shapes change the i-th of many ACLs. Unchanged, it allows one of 100 principals a topic of its own.
var shapes = []struct {
	name   string
	change func(a *ACL, i int)
}{
	{"topics", func(*ACL, int) {}},
	{"prefixes and ranges", func(a *ACL, i int) { a.Pattern, a.Host = prefixed, "10.0.0.0/8" }},
	{"one principal", func(a *ACL, i int) { a.Principal = "User:one" }},
	{"one topic", func(a *ACL, i int) { a.Name, a.Principal = "orders", fmt.Sprint("User:service-", i) }},
	{"one topic and principal", func(a *ACL, i int) {
		a.Name, a.Principal, a.Host = "orders", "User:one", fmt.Sprintf("10.1.%d.%d", i/256, i%256)
	}},
}

func setOfShape(change func(*ACL, int)) (*Set, []ACL) {
	set, all := NewSet(), make([]ACL, manyACLs)
	for i := range all {
		all[i] = ACL{
			kmsg.ACLResourceTypeTopic, fmt.Sprintf("company.team-%d.events-%d", i%100, i), literal,
			fmt.Sprint("User:service-", i%100), "*", kmsg.ACLOperationWrite, allow,
		}
		change(&all[i], i)
		set.Add(env.UUID{byte(i), byte(i >> 8)}, all[i])
	}
	return set, all
}

type request struct{ principal, topic string }

// scatteredRequests returns a request for each ACL, far from that of the previous one. They are copies in
// consecutive memory, because a real request is in the processor's cache and shares nothing with the set.
func scatteredRequests(all []ACL) []request {
	requests := make([]request, len(all))
	for i := range requests {
		a := &all[i*7919%len(all)]
		both := a.Principal + a.Name
		requests[i] = request{both[:len(a.Principal)], both[len(a.Principal):]}
	}
	return requests
}

func BenchmarkDecide(b *testing.B) {
	for _, shape := range shapes {
		b.Run(shape.name, func(b *testing.B) {
			set, all := setOfShape(shape.change)
			policy := Policy{SuperUsers: []string{"User:node", "User:admin"}}
			requests := scatteredRequests(all)
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				r := requests[i%len(requests)]
				from := &wire.Sender{Principal: r.principal, Host: "10.1.2.3"}
				if !policy.Decide(set, from, wire.TopicAction(kmsg.ACLOperationWrite, r.topic)).Allowed {
					b.Fatal(r)
				}
			}
		})
	}
}

// onlyACLs is metadata without topics.
type onlyACLs struct {
	Metadata
	set *Set
}

func (m onlyACLs) ACLs() *Set { return m.set }

func TestAnAllowedProduceDoesNotAllocate(t *testing.T) {
	set, all := setOfShape(shapes[1].change)
	a := Authorizer{metadata: onlyACLs{set: set}, audit: newAuditLog(new(machine.Machine), false)}
	req := &kmsg.ProduceRequest{Version: 12, Topics: []kmsg.ProduceRequestTopic{{Topic: all[77].Name}}}
	if n := testing.AllocsPerRun(10, func() {
		if a.Authorize(wire.Sender{Principal: all[77].Principal, Host: "10.1.2.3"}, req).Request != req {
			t.Fatal("it is denied")
		}
	}); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
