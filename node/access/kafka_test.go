package access

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/env"
	"odradek/node/wire"
)

var runKafka = flag.Bool("kafka", false,
	"run Kafka's StandardAuthorizer, and record the hash of its results (needs Java and Maven)")

const kafkaHashFile = "testdata/decisions.sha256"

func TestAMillionDecisionsAreThoseOfKafka(t *testing.T) {
	if *runKafka {
		recordKafka(t)
	}
	compareWithRecorded(t)
}

func compareWithRecorded(t testing.TB) {
	want, err := os.ReadFile(kafkaHashFile)
	if got := hashLine(playRandom(io.Discard)); err != nil || !bytes.Equal(got, want) {
		t.Fatalf(
			"the results are not Kafka's (%v); to see the first difference: go test ./node/access -run Million -kafka",
			err)
	}
}

func hashLine(results []byte) []byte { return fmt.Appendf(nil, "%x\n", sha256.Sum256(results)) }

// recordKafka stores the hash of Kafka's results, and reports the first one that differs.
func recordKafka(t *testing.T) {
	jars, err := conformance.FetchKafka(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var commands strings.Builder
	ours := string(playRandom(&commands))
	java := exec.CommandContext(t.Context(), "java", "-cp", filepath.Join(jars, "*"), "testdata/Decisions.java")
	java.Stdin, java.Stderr = strings.NewReader(commands.String()), os.Stderr
	kafkas, err := java.Output()
	if err == nil {
		err = os.WriteFile(kafkaHashFile, hashLine(kafkas), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("Kafka allowed %d and denied %d", bytes.Count(kafkas, []byte("true")), bytes.Count(kafkas, []byte("false")))
	reportDifference(t, strings.Split(commands.String(), "\n"), strings.Split(ours, "\n"),
		strings.Split(string(kafkas), "\n"))
}

func reportDifference(t *testing.T, commands, ours, kafkas []string) {
	var changes []string
	for i, command := range commands {
		switch verb, _, _ := strings.Cut(command, " "); {
		case ours[i] != kafkas[i]:
			t.Fatalf("%s: Kafka %s, Odradek %s, after\n%s", command, kafkas[i], ours[i], strings.Join(changes, "\n"))
		case verb == "new":
			changes = []string{command}
		case verb == "add" || verb == "remove":
			changes = append(changes, command)
		}
	}
}

// player makes random changes and decisions. Its values are few, so that ACLs often overlap.
type player struct {
	*rand.Rand
	policy   Policy
	acls     *Set
	commands io.Writer // for testdata/Decisions.java
	results  []byte
	hot      string // a name that many ACLs have; "": none
}

// playRandom returns the results of 1,000,000 decisions, and of 50,000 changes, filters and decisions by
// resource type each.
func playRandom(commands io.Writer) []byte {
	p := player{Rand: rand.New(rand.NewPCG(1, 1)), commands: commands}
	for range 1000 {
		p.policy = Policy{[]string{p.oneOf("User:b", "User:*", "User:root", "User:root")}, p.IntN(2) == 0}
		p.acls = NewSet()
		p.hot = p.oneOf("", "", "a", "*")
		p.note(0, "new %s %t", p.policy.SuperUsers[0], p.policy.AllowIfNoACL)
		for id := range byte(50) {
			p.change(id)
			p.find()
			for i := range 21 {
				p.decide(i == 0)
			}
		}
	}
	return p.results
}

func (p *player) note(result any, format string, args ...any) {
	p.results = fmt.Appendln(p.results, result)
	if p.commands != io.Discard {
		fmt.Fprintf(p.commands, format+"\n", args...)
	}
}

func (p *player) oneOf(all ...string) string { return all[p.IntN(len(all))] }

func (p *player) principal() string {
	return p.oneOf("User:a", "User:a", "User:b", "User:*", "Group:a", "Group:*")
}

func (p *player) name(minLen int) (name string) {
	for range minLen + p.IntN(3) + p.IntN(2)*p.IntN(3) {
		name += p.oneOf("a", "a", "a", "h", "*", "é", "è")
	}
	return name
}

func (p *player) resourceType() kmsg.ACLResourceType {
	return kmsg.ACLResourceTypeTopic + kmsg.ACLResourceType(max(0, p.IntN(30)-24))
}

func (p *player) operation() kmsg.ACLOperation {
	return kmsg.ACLOperationRead + kmsg.ACLOperation(p.IntN(13))
}

func (p *player) acl() ACL {
	a := ACL{
		p.resourceType(), p.name(1), literal + kmsg.ACLResourcePatternType(p.IntN(2)), p.principal(), "*",
		p.operation(), allow,
	}
	if p.IntN(2) == 0 {
		a.Host = p.oneOf("10.0.0.1", "10.0.0.0/24", "10.0.0.7/31", "10.0.1.0/32", "0.0.0.0/0", "::1", "0:0:0:0:0:0:0:1",
			"::/0", "2001:db8::/32", "2001:db8::a/128", "name")
	}
	if p.hot != "" && p.IntN(3) > 0 {
		a.Name = p.hot
	}
	if p.IntN(3) == 0 {
		a.Operation = kmsg.ACLOperationAll
	}
	if p.IntN(3) == 0 {
		a.Permission = deny
	}
	return a
}

func (p *player) change(id byte) {
	if old := byte(p.IntN(100)); p.acls.Remove(env.UUID{old}) {
		p.note(p.acls.Len(), "remove %d", old)
	} else if a := p.acl(); p.acls.Add(env.UUID{id}, a) {
		p.note(p.acls.Len(), "add %d %s %d %s %s %d %d %d",
			a.Type, a.Name, a.Pattern, a.Principal, a.Host, a.Operation, a.Permission, id)
	}
}

func (p *player) decide(byType bool) {
	ip := p.oneOf("10.0.0.0", "10.0.0.1", "10.0.0.6", "10.0.0.255", "10.0.1.0", "200.1.1.1", "::1", "2001:db8::a",
		"2001:db9::", "::ffff:10.0.0.1")
	from := &wire.Sender{Principal: p.principal(), Host: wire.HostOf(ip)}
	a := wire.Action{Operation: p.operation(), Type: p.resourceType(), Name: p.name(p.IntN(2))}
	if from.Principal == wildcardPrincipal {
		from.Principal = "User:c" // Kafka throws an exception for a user named *
	}
	if len(a.Name) > 1 {
		a.Name = strings.TrimLeft(a.Name, "*") // see TestTheWildcardMatchesANameThatBeginsWithIt
	}
	if byType {
		p.note(p.policy.AllowsAny(p.acls, from, a.Operation, a.Type), "any %s %s %d %d",
			from.Principal, ip, a.Operation, a.Type)
		return
	}
	p.note(p.policy.Decide(p.acls, from, a).Allowed, "decide %s %s %d %d %s",
		from.Principal, ip, a.Operation, a.Type, a.Name)
}

func (p *player) find() {
	a := p.acl()
	f := Filter{
		ResourceType:        orAny(p, a.Type),
		ResourceName:        p.orNull(&a.Name),
		ResourcePatternType: kmsg.ACLResourcePatternType(1 + p.IntN(4)),
		Principal:           p.orNull(&a.Principal),
		Host:                p.orNull(&a.Host),
		Operation:           orAny(p, a.Operation),
		PermissionType:      orAny(p, a.Permission),
	}
	p.note(len(p.acls.Find(f)), "find %d %s %d %s %s %d %d",
		f.ResourceType, a.Name, f.ResourcePatternType, a.Principal, a.Host, f.Operation, f.PermissionType)
}

func orAny[T ~int8](p *player, value T) T { return []T{value, 1, 1}[p.IntN(3)] }

// orNull returns s, or sets it to "null" and returns nil.
func (p *player) orNull(s *string) *string {
	if p.IntN(2) == 0 {
		return s
	}
	*s = "null"
	return nil
}

func TestASetWithoutACLsKeepsNoMemory(t *testing.T) {
	p := player{Rand: rand.New(rand.NewPCG(2, 1)), acls: NewSet(), commands: io.Discard}
	for id := range byte(255) {
		p.change(id)
	}
	for _, e := range p.acls.All() {
		p.acls.Remove(e.ID)
	}
	tree := p.acls.trees[kmsg.ACLResourceTypeTopic]
	if len(tree.children)+len(tree.prefixes.all)+len(p.acls.byPrincipal) > 0 {
		t.Errorf("%+v", p.acls)
	}
}

// In Kafka 4.4.0 it does not, so that a group named *a escapes an ACL that denies all groups.
func TestTheWildcardMatchesANameThatBeginsWithIt(t *testing.T) {
	acls, policy := NewSet(), Policy{AllowIfNoACL: true}
	acls.Add(env.UUID{}, ACL{kmsg.ACLResourceTypeGroup, "*", literal, "User:*", "*", kmsg.ACLOperationAll, deny})
	read := wire.Action{Operation: kmsg.ACLOperationRead, Type: kmsg.ACLResourceTypeGroup, Name: "*a"}
	if policy.Decide(acls, &wire.Sender{Principal: "User:a"}, read).Allowed {
		t.Error("it is allowed")
	}
}
