package management

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"hash"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// changeUsers sets or deletes a password of one or two users. A user has a property for each mechanism.
func (m *management) changeUsers(s *client.Session) {
	req := &kmsg.AlterUserSCRAMCredentialsRequest{}
	changes := kafka.MapEach(m.someOf("user-a", "user-b"), func(prefix string) *objectChange {
		c, mechanism := newChange(m.object(prefix, describeUser)), int8(1+m.World.Rand.IntN(2))
		key := strconv.Itoa(int(mechanism))
		deletion := kmsg.AlterUserSCRAMCredentialsRequestDeletion{Name: c.name, Mechanism: mechanism}
		if m.OneIn(3) {
			req.Deletions = append(req.Deletions, deletion)
			delete(c.next, key)
			if c.want[key] == "" {
				c.code = kerr.ResourceNotFound.Code
			}
			return c
		}
		u := kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
			Name: c.name, Mechanism: mechanism, Iterations: world.OneOf[int32](m.World.Rand, 4096, 4096, 16384),
			Salt: fmt.Append(nil, m.World.Rand.IntN(2)), SaltedPassword: fmt.Append(nil, m.World.Rand.Uint32()),
		}
		storedKey, serverKey := scramKeys(mechanism, u.SaltedPassword)
		c.next[key] = credentialText(u.Iterations, string(u.Salt), storedKey, serverKey)
		switch n := m.World.Rand.IntN(16); {
		case n == 0:
			u.Iterations, c.code = world.OneOf[int32](m.World.Rand, 4095, 16385), kerr.UnacceptableCredential.Code
		case n == 1:
			u.Mechanism, c.code = 3, kerr.UnsupportedSaslMechanism.Code
		case n == 2 && c.want[key] != "":
			req.Deletions, c.code = append(req.Deletions, deletion), kerr.DuplicateResource.Code
		}
		req.Upsertions = append(req.Upsertions, u)
		return c
	})
	m.apply(s, req, changes)
}

// scramKeys returns the keys with which a server checks a login (RFC 5802, section 3).
func scramKeys(mechanism int8, saltedPassword []byte) (storedKey, serverKey string) {
	newHash := []func() hash.Hash{1: sha256.New, 2: sha512.New}[mechanism]
	sum := func(h hash.Hash, data []byte) []byte {
		h.Write(data)
		return h.Sum(nil)
	}
	clientKey := sum(hmac.New(newHash, saltedPassword), []byte("Client Key"))
	return string(sum(newHash(), clientKey)), string(sum(hmac.New(newHash, saltedPassword), []byte("Server Key")))
}

func credentialText(iterations int32, salt, storedKey, serverKey string) string {
	return fmt.Sprintf("%d iterations, salt %s, keys %.8x %.8x", iterations, salt, storedKey, serverKey)
}

// describeUser returns the credentials with which the process would check a login. They must be the described ones.
func describeUser(s *client.Session, o *managed) properties {
	req := &kmsg.DescribeUserSCRAMCredentialsRequest{}
	if s.World.Rand.IntN(2) == 0 {
		req.Users = []kmsg.DescribeUserSCRAMCredentialsRequestUser{{Name: o.name}}
	}
	resp := s.Call(req)
	if s.Conn.Node.Incarnation() != s.Incarnation {
		s.Fail()
	}
	got := properties{}
	var used, described []string
	for _, c := range s.Conn.Node.Credentials(o.name) {
		got[strconv.Itoa(int(c.Mechanism))] = credentialText(c.Iterations, c.Salt, c.StoredKey, c.ServerKey)
		used = append(used, fmt.Sprint(c.Mechanism, c.Iterations))
	}
	for _, r := range resp.(*kmsg.DescribeUserSCRAMCredentialsResponse).Results {
		for i := 0; i < len(r.CredentialInfos) && r.User == o.name; i++ {
			described = append(described,
				fmt.Sprint(r.CredentialInfos[i].Mechanism, r.CredentialInfos[i].Iterations))
		}
	}
	if !kafka.IsPermutation(described, used) {
		s.ReportError("admin-state: node %d describes %s as %q, but uses %q",
			s.Conn.Node.Index(), o.name, described, used)
	}
	return got
}

// quotaEntities are the entities of an object with quotas; "%" stands for its name, and "" for the default. Its
// properties are the keys of each.
var quotaEntities = [][]struct{ kind, name string }{
	{{"user", "%"}},
	{{"client-id", "%"}},
	{{"client-id", "%"}, {"user", "%"}},
	{{"client-id", ""}, {"user", "%"}},
	{{"client-id", "%"}, {"user", ""}},
	{{"ip", "%"}},
}

// changeQuotas sets and removes quotas of one entity. Names are also valid addresses, which no client has.
func (m *management) changeQuotas(s *client.Session) {
	c := newChange(m.object("2001:db8::", describeQuotas))
	var entry kmsg.AlterClientQuotasRequestEntry
	var parts []string
	keys := []string{"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"}
	for _, x := range world.OneOf(m.World.Rand, quotaEntities...) {
		component := kmsg.AlterClientQuotasRequestEntryEntity{Type: x.kind}
		if x.name != "" {
			component.Name = &c.name
		}
		if x.kind == "ip" {
			keys = []string{"connection_creation_rate"}
		}
		entry.Entity, parts = append(entry.Entity, component), append(parts, quotaComponentText(x.kind, component.Name))
	}
	for _, i := range m.World.Rand.Perm(len(keys))[:(len(keys)+1)/2] {
		op := kmsg.AlterClientQuotasRequestEntryOp{Key: keys[i], Value: float64(1 + m.World.Rand.IntN(1000)),
			Remove: m.OneIn(3)}
		property := fmt.Sprint(parts, op.Key)
		c.next[property] = fmt.Sprint(op.Value)
		if op.Remove {
			delete(c.next, property)
		}
		entry.Ops = append(entry.Ops, op)
	}
	if m.OneIn(5) {
		c.code = kerr.InvalidRequest.Code
		entry.Ops = append(entry.Ops, world.OneOf(m.World.Rand, entry.Ops[0],
			kmsg.AlterClientQuotasRequestEntryOp{Key: "speed", Value: 1},
			kmsg.AlterClientQuotasRequestEntryOp{Key: "consumer_byte_rate",
				Value: world.OneOf(m.World.Rand, -1, 1.5, 1e30)}))
	}
	req := &kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{entry},
		ValidateOnly: m.OneIn(5)}
	req.Version = m.RandomVersion(req, 0)
	m.apply(s, req, []*objectChange{c})
}

func quotaComponentText(kind string, name *string) string {
	if name == nil {
		return kind + "=default"
	}
	return kind + "=" + *name
}

// describeQuotas requests all quotas, and then those that a random filter selects.
func describeQuotas(s *client.Session, o *managed) properties {
	filter := kmsg.DescribeClientQuotasRequestComponent{
		EntityType: world.OneOf(s.World.Rand, "user", "client-id", "ip"),
	}
	filter.MatchType = world.OneOf(s.World.Rand, kmsg.QuotasMatchTypeExact, kmsg.QuotasMatchTypeDefault,
		kmsg.QuotasMatchTypeAny)
	if filter.MatchType == kmsg.QuotasMatchTypeExact {
		filter.Match = &o.name
	}
	selected := filter.EntityType + "="
	if filter.MatchType != kmsg.QuotasMatchTypeAny {
		selected = quotaComponentText(filter.EntityType, filter.Match)
	}
	req := &kmsg.DescribeClientQuotasRequest{Components: []kmsg.DescribeClientQuotasRequestComponent{filter}}
	req.Version, req.Strict = s.RandomVersion(req, 0), s.World.Rand.IntN(2) == 0
	all := s.Call(&kmsg.DescribeClientQuotasRequest{})
	some := s.Call(req)
	names, got := quotasOf(all, o.name)
	want := slices.DeleteFunc(names, func(name string) bool {
		return !strings.Contains(name, selected) || (req.Strict && strings.Count(name, "=") > 1)
	})
	if names, _ := quotasOf(some, o.name); !kafka.IsPermutation(names, want) {
		s.ReportError("admin-state: the filter %s selects the quotas %v instead of %v",
			kafka.AsJSON(req), names, want)
	}
	return got
}

// quotasOf returns the properties in a response whose entities have a name, and their names.
func quotasOf(resp kmsg.Response, name string) (names []string, got properties) {
	got = properties{}
	for _, entry := range resp.(*kmsg.DescribeClientQuotasResponse).Entries {
		var parts []string
		isOwn := false
		for _, x := range entry.Entity {
			parts = append(parts, quotaComponentText(x.Type, x.Name))
			isOwn = isOwn || (x.Name != nil && *x.Name == name)
		}
		slices.Sort(parts)
		for i := 0; i < len(entry.Values) && isOwn; i++ {
			property := fmt.Sprint(parts, entry.Values[i].Key)
			names, got[property] = append(names, property), fmt.Sprint(entry.Values[i].Value)
		}
	}
	return names, got
}
