package host

import (
	"net/netip"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func (c *client) request(clientID string, req kmsg.Request) {
	c.roundTrip(string(wire.AppendRequest(nil, 1, clientID, req)[sizePrefixLen:]))
}

// startBootstrap returns a node, and a client that has requested its metadata.
func startBootstrap(t *testing.T, cfg Config) (*node, *client) {
	cfg.Listeners = []Listener{{Name: "A", Addr: "127.0.0.1:0", Advertised: "kafka:9092"}}
	n := startNode(t, cfg, identityMachine(t))
	c := n.dial(t)
	c.request("app", &kmsg.ApiVersionsRequest{})
	c.request("app", &kmsg.MetadataRequest{})
	return n, c
}

func TestAClientThatOnlyRequestsMetadataIsLogged(t *testing.T) {
	n, _ := startBootstrap(t, Config{ConnectHintDelay: time.Millisecond})
	spinUntil(t, func() bool {
		return n.logged("through " + n.addrs[0] + ", but has not used the advertised address kafka:9092")
	})
}

func TestOnlyWorkOrASecondConnectionPreventsTheHint(t *testing.T) {
	for name, x := range map[string]struct {
		clientID string
		req      kmsg.Request
		isLogged bool
	}{
		"work":              {"app", &kmsg.ListGroupsRequest{}, false},
		"second connection": {"app", &kmsg.MetadataRequest{}, false},
		"another client":    {"other", &kmsg.MetadataRequest{}, true},
		"another node":      {wire.NodeClientID, &kmsg.FetchRequest{Version: 12}, true},
		"more bootstrap":    {"app", &kmsg.FindCoordinatorRequest{}, true},
	} {
		t.Run(name, func(t *testing.T) {
			m := &Monitor{}
			n, _ := startBootstrap(t, Config{ConnectHintDelay: time.Hour, Monitor: m})
			n.dial(t).request(x.clientID, x.req)
			m.host.Load().advertised.report(clientHost{"A", netip.MustParseAddr("127.0.0.1")})
			if got := n.logged("advertised.listeners"); got != x.isLogged {
				t.Errorf("logged: %v", got)
			}
		})
	}
}

func TestAToolThatStaysAtTheBootstrapAddressDoesNotPreventALaterHint(t *testing.T) {
	m := &Monitor{}
	n, tool := startBootstrap(t, Config{ConnectHintDelay: time.Hour, Monitor: m})
	w := &m.host.Load().advertised
	tool.request("app", &kmsg.DescribeQuorumRequest{})
	w.report(clientHost{"A", thisMachine})
	if n.logged("advertised.listeners") {
		t.Error("the tool was logged")
	}
	n.dial(t).request("consumer", &kmsg.MetadataRequest{})
	w.report(clientHost{"A", thisMachine})
	if !n.logged(`client "consumer"`) {
		t.Error("the consumer was not logged")
	}
}

func TestLocalClientsAtTheAdvertisedAddressAreNotWatched(t *testing.T) {
	for addrs, want := range map[[3]string]bool{
		{"localhost:9092", "[::1]:9092", "[::1]:5"}:            false,
		{"127.0.0.2:9092", "127.0.0.2:9092", "127.0.0.1:5"}:    false,
		{"localhost:9093", "127.0.0.1:9092", "127.0.0.1:5"}:    true,
		{"localhost:9092", "172.17.0.2:9092", "172.17.0.3:5"}:  true,
		{"172.17.0.2:9092", "172.17.0.2:9092", "172.17.0.1:5"}: true, // perhaps through a port mapping
		{"", "172.17.0.2:9093", "172.17.0.1:5"}:                false,
	} {
		if got := needsWatch(addrs[0], addrs[1], addrs[2]); got != want {
			t.Errorf("%v: %v", addrs, got)
		}
	}
}

func TestClientsOnThisMachineAreOneHost(t *testing.T) {
	const local = "10.0.0.1:9092"
	viaLoopback := hostOf("A", "[::1]:9092", "[::1]:5")
	if hostOf("A", local, "10.0.0.1:6") != viaLoopback || hostOf("A", local, "10.0.0.2:6") == viaLoopback {
		t.Error("only the client at the node's own address must be the same host as one at a loopback address")
	}
}

func TestAConnectionToTheAdvertisedAddressPreventsTheHint(t *testing.T) {
	m := &Monitor{}
	n, _ := startBootstrap(t, Config{ConnectHintDelay: time.Hour, Monitor: m})
	w := &m.host.Load().advertised
	w.opened("A", "10.0.0.1:9092", "10.0.0.1:9092", "10.0.0.1:5")
	w.report(clientHost{"A", thisMachine})
	if n.logged("advertised.listeners") {
		t.Error("the client was logged")
	}
}
