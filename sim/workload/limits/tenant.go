package limits

import (
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

const (
	tenantPrincipal = "User:capped"
	tenantPrefix    = "capped-"
	tenantTopic     = tenantPrefix + "topic"
	nameBytes       = 1000 // of its groups and transactional ids
)

// TenantPhases returns what the tenant at the shared limits does in a run.
func TenantPhases(e *client.Env) client.Phases {
	if !e.Params.HasSharedLimits() {
		return client.Phases{}
	}
	t := &tenant{Env: e, client: e.NewClient("capped"), admin: e.NewClient("capped-admin")}
	for _, conn := range t.client.NodeClients {
		conn.From.Principal = tenantPrincipal
	}
	t.states = t.newStates()
	return client.Phases{Setup: t.setUp, Start: t.start, CheckStable: t.check}
}

// tenant adds state of each kind until that is refused.
type tenant struct {
	*client.Env
	client, admin *client.Client
	partition     kafka.Partition // of tenantTopic
	states        []*state
}

// caller sends a request of a client to the node with an index. It returns nil if there is no response.
type caller func(c *client.Client, node int, req kmsg.Request) kmsg.Response

func callerOf(s *client.Script) caller {
	return func(c *client.Client, node int, req kmsg.Request) kmsg.Response {
		resp, _ := s.Call(c, node, req)
		return resp
	}
}

// errorCode returns the error code of a response, which may be nil.
func errorCode(resp kmsg.Response) int16 {
	if resp == nil {
		return noResponse
	}
	return wire.ErrorCode(resp)
}

// itemName returns the name of a group or a transactional id.
func itemName(n int) string {
	name := fmt.Sprint(tenantPrefix, n, "-")
	return name + strings.Repeat("x", nameBytes-len(name))
}

// setUp creates the permissions and the topic. A config makes the tenant the owner of the topic, to which a new leader
// charges the producers.
func (t *tenant) setUp() error {
	isDone := t.RunScript(client.SetupTimeout, func(s *client.Script) {
		repeat := func(c *client.Client, req kmsg.Request) {
			for errorCode(callerOf(s)(c, t.RandomNode(), req)) != 0 {
				s.SleepFor(client.RetryAfter)
			}
		}
		if t.Params.ACLs != (workload.ACLParams{}) || t.Params.Hostile.Interval > 0 {
			repeat(t.admin, tenantACLs())
		}
		t.partition = t.CreateTopicWith(s, tenantTopic, 1, keepingConfigs(t.Env))[0]
		repeat(t.client, configRequest(kmsg.ConfigResourceTypeTopic, tenantTopic, "compression.gzip.level", new("5")))
	})
	return client.ErrorUnless(isDone, "the tenant of the shared limits could not be set up")
}

// tenantACLs allow the tenant's names. No ACL of another workload can make it an administrator.
func tenantACLs() kmsg.Request {
	req := &kmsg.CreateACLsRequest{Version: 3}
	acl := kmsg.CreateACLsRequestCreation{
		Principal: tenantPrincipal, Host: "*", Operation: kmsg.ACLOperationAll, ResourceName: tenantPrefix,
		ResourcePatternType: kmsg.ACLResourcePatternTypePrefixed, PermissionType: kmsg.ACLPermissionTypeAllow,
	}
	for _, acl.ResourceType = range []kmsg.ACLResourceType{
		kmsg.ACLResourceTypeTopic, kmsg.ACLResourceTypeGroup, kmsg.ACLResourceTypeTransactionalId,
	} {
		req.Creations = append(req.Creations, acl)
	}
	acl.ResourceType, acl.ResourceName = kmsg.ACLResourceTypeCluster, "kafka-cluster"
	acl.ResourcePatternType, acl.PermissionType = kmsg.ACLResourcePatternTypeLiteral, kmsg.ACLPermissionTypeDeny
	req.Creations = append(req.Creations, acl)
	return req
}

// start starts a client for each kind, which reaches its part in about the middle of the run.
func (t *tenant) start() {
	for _, x := range t.states {
		pause := t.Params.Length / time.Duration(x.partItems()*x.brokers)
		t.StartScript(func(s *client.Script) {
			for !t.Stopped {
				t.add(x, callerOf(s))
				s.SleepBetween(time.Microsecond, pause)
			}
		})
	}
}

// add tries to add an item, and returns the error code.
func (t *tenant) add(x *state, call caller) int16 {
	x.sent++
	code := errorCode(x.add(call, x.sent))
	if code == kerr.PolicyViolation.Code {
		x.refused++
		if stored := x.sent - x.refused; stored < x.partItems() {
			t.ReportError("shared-limits: %v refuses a tenant that has at most %d of %d items",
				x.kind, stored, x.partItems())
		}
	}
	return code
}

// check compares the charges with the state, before and after the tenant has got its whole part, and after deletions.
func (t *tenant) check() error {
	for _, x := range t.states {
		t.checkCharges(x)
		t.fill(x)
		t.checkCharges(x)
	}
	for _, x := range t.states {
		if x.remove != nil {
			t.Eventually(timeout, x.remove)
			t.checkCharges(x)
		}
	}
	return nil
}

// fill adds items until one is refused. Each shard of a broker may take a whole part before it learns of the others.
func (t *tenant) fill(x *state) {
	const maxShards, slack = 4, 3
	began, most := t.World.Now(), slack*x.partItems()*x.brokers*maxShards
	for range most + 1 {
		if !t.addUntilDecided(x) {
			return
		}
	}
	mayHaveExpired := x.lifetime > 0 && t.World.Now()-began >= x.lifetime
	if !t.Exempts(exemption.ExpiredState, mayHaveExpired) {
		t.ReportError("shared-limits: %v has not refused %d more items of a tenant", x.kind, most+1)
	}
}

// addUntilDecided adds an item, and reports whether it was accepted. After an error it soon tries again, so that few
// items expire meanwhile.
func (t *tenant) addUntilDecided(x *state) bool {
	for deadline := t.World.Now() + timeout; ; {
		code := t.add(x, (*client.Client).Call)
		if code == 0 || code == kerr.PolicyViolation.Code {
			return code == 0
		}
		before := t.World.Now()
		t.World.RunFor(client.RetryAfter)
		if before >= deadline || t.World.Now() == before {
			t.ReportError("shared-limits: a request that adds to %v gets error %d", x.kind, code)
			return false
		}
	}
}

// checkCharges waits until each broker charges the tenant for the items that it has.
func (t *tenant) checkCharges(x *state) {
	t.Eventually(timeout, func() string {
		for node := range t.Nodes {
			if !t.isInService(node) {
				continue
			}
			items, isListed := x.count(node)
			used, isKnown := t.charged(x, node)
			if !isListed || !isKnown {
				return fmt.Sprintf("shared-limits: broker %d does not describe the state for %v", node+1, x.kind)
			}
			if used < items*x.leastBytes || used > items*x.mostBytes+x.otherBytes {
				return fmt.Sprintf("shared-limits: broker %d charges %d bytes of %v for %d items of %d to %d bytes",
					node+1, used, x.kind, items, x.leastBytes, x.mostBytes)
			}
		}
		return ""
	})
}

func (t *tenant) isInService(node int) bool {
	im := t.World.NewestImage()
	return im == nil || (im.Broker(int32(node+1)) != nil && !im.Broker(int32(node+1)).Fenced)
}

// charged returns what `odradek cluster top` shows for the tenant on a broker.
func (t *tenant) charged(x *state, node int) (bytes int, isKnown bool) {
	resp, ok := t.admin.Call(node, wire.NewTrafficRequest()).(*kmsg.DescribeLogDirsResponse)
	if !ok || resp.ErrorCode != 0 {
		return 0, false
	}
	for _, u := range wire.LimitUsageOf(resp) {
		if u.Limit == x.kind.String() && u.Owner == tenantPrincipal {
			bytes += int(u.Used)
		}
	}
	return bytes, true
}
