package simulated

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/hostile"
)

func newCluster(t *testing.T, seed uint64) *Cluster {
	c := New(seed, 3)
	t.Cleanup(c.Close)
	return c
}

func options(seed uint64, role hostile.Role, episodes int) hostile.Options {
	return hostile.Options{Seed: seed, Role: role, Episodes: episodes, MaxBytes: 16 << 10, Timeout: time.Second}
}

func TestNoRoleDoesHarm(t *testing.T) {
	seeds := uint64(4 * len(hostile.Roles))
	if testing.Short() {
		seeds /= 4
	}
	for seed := range seeds {
		role := hostile.Roles[seed%uint64(len(hostile.Roles))]
		if err := hostile.Run(newCluster(t, seed), options(seed, role, 20)); err != nil {
			t.Error(err)
		}
	}
}

// A generator whose requests all fail at the first check finds nothing.
func TestEveryAPIOfClientsSucceedsSometimes(t *testing.T) {
	missing := map[string]bool{}
	for _, api := range wire.ListedAPIs(wire.OnBroker) {
		missing[api.Key.Name()] = true
	}
	for _, key := range []kmsg.Key{
		kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.AddRaftVoter, kmsg.RemoveRaftVoter, kmsg.UnregisterController,
	} {
		delete(missing, key.Name()) // the cluster has no logins, and a static quorum
	}
	for seed := uint64(0); seed < 20 && len(missing) > 0; seed++ {
		o := options(seed, hostile.SuperUser, 20)
		o.Around = func(_ *hostile.Request, send func() kmsg.Response) {
			resp := send() // an election that is not needed has passed all checks
			if resp != nil && (wire.ErrorCode(resp) == 0 || wire.ErrorCode(resp) == kerr.ElectionNotNeeded.Code) {
				delete(missing, wire.KeyName(resp.Key()))
			}
		}
		if err := hostile.Run(newCluster(t, seed), o); err != nil {
			t.Fatal(err)
		}
	}
	if len(missing) > 0 {
		t.Errorf("no request has succeeded: %v", slices.Sorted(maps.Keys(missing)))
	}
}

// sendAsAdmin sends a request to each node.
func sendAsAdmin(t *testing.T, c *Cluster, req kmsg.Request) {
	for node := range c.Nodes() {
		conn, err := c.Dial(hostile.Endpoint{User: hostile.Admin, Node: node})
		if err != nil {
			t.Fatal(err)
		}
		conn.Send(wire.AppendRequest(nil, 1, "test", req))
		if _, err := conn.Receive(time.Minute); err != nil {
			t.Fatal(err)
		}
	}
}

// withoutLogin is a cluster that takes every client for the super user.
type withoutLogin struct{ *Cluster }

func (c withoutLogin) Dial(to hostile.Endpoint) (hostile.Conn, error) {
	to.User = hostile.Admin
	return c.Cluster.Dial(to)
}

// withoutRestart is a cluster in which the nodes of two replicas do not return.
type withoutRestart struct{ *Cluster }

func (c withoutRestart) Restart() error {
	c.world.Nodes()[1].Kill()
	c.world.Nodes()[2].Kill()
	return nil
}

func TestEachCheckFindsItsHarm(t *testing.T) {
	for check, harm := range map[string]func(*Cluster){
		"node-stopped": func(c *Cluster) {
			c.world.Nodes()[1].Stop()
			c.await(time.Minute, c.world.Nodes()[1].Down)
		},
		"election": func(c *Cluster) {
			if err := c.Restart(); err != nil {
				t.Fatal(err)
			}
		},
		"created-without-permission": func(c *Cluster) {
			sendAsAdmin(t, c,
				&kmsg.InitProducerIDRequest{TransactionalID: new("other"), TransactionTimeoutMillis: 1000})
		},
		"changed-without-permission": func(c *Cluster) {
			sendAsAdmin(t, c, &kmsg.CreateACLsRequest{Version: 3, Creations: hostile.AnyName.ACLs().Creations[1:2]})
		},
		"victim-not-served": func(c *Cluster) {
			sendAsAdmin(t, c,
				&kmsg.DeleteTopicsRequest{Version: 1, TimeoutMillis: 1000, TopicNames: []string{"victim"}})
		},
	} {
		c, o := newCluster(t, 1), options(1, hostile.NoPermissions, 1)
		o.Around = func(_ *hostile.Request, send func() kmsg.Response) {
			if harm != nil {
				harm(c)
				harm = nil
			}
			send()
		}
		expectFailure(t, check, hostile.Run(c, o))
	}
	expectFailure(t,
		"coordinator-not-loaded", hostile.Run(withoutRestart{newCluster(t, 1)}, options(1, hostile.Tenant, 1)))
}

func TestASecretInAResponseIsFound(t *testing.T) {
	for seed := range uint64(50) {
		err := hostile.Run(withoutLogin{newCluster(t, seed)}, options(seed, hostile.Tenant, 20))
		if err != nil && strings.HasPrefix(err.Error(), "data-leaked") {
			return
		}
	}
	t.Error("a client with all permissions has never read the victim's data")
}

func expectFailure(t *testing.T, check string, err error) {
	t.Helper()
	if err == nil || !strings.HasPrefix(err.Error(), check) {
		t.Errorf("want a failure of the check %s, got: %.500v", check, err)
	}
}
