package scenario_test

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/world"
)

// newQuorumOf returns a dynamic quorum whose first nodes are voters.
func newQuorumOf(t *testing.T, voters int) *dynamicQuorum {
	f := newDynamicQuorum(t, 1)
	for node := 1; node < voters; node++ {
		f.toggleVoter(node)
		f.runFor(2 * time.Second) // until it has changed its role
	}
	f.createTopic()
	return f
}

// move restarts a voter with another host name, and waits until the quorum has that.
func (f *dynamicQuorum) move(node int, host string) {
	n := f.w.Nodes()[node]
	n.Kill()
	n.SetAddr(world.Controller, host+":9093")
	n.Start()
	f.eventually("the moved voter serves", n.Up)
	f.eventually("the quorum has the address "+host, func() bool {
		return slices.ContainsFunc(f.describe().Nodes, func(x kmsg.DescribeQuorumResponseNode) bool {
			return int(x.NodeID) == node+1 && x.Listeners[0].Host == host
		})
	})
}

// Each move needs the votes of the voters that have moved before.
func TestVotersMoveToOtherAddressesOneAfterTheOther(t *testing.T) {
	f := newQuorumOf(t, 3)
	for i, host := range []string{"a", "b", "c", "d"} {
		f.move(i%3, host)
		f.createTopic()
	}
	for _, n := range f.w.Nodes() {
		n.PowerCut()
		n.Start()
	}
	for node := range 3 {
		f.eventually("all topics are known", func() bool { return f.knowsAllTopics(node) })
	}
}

// With wrong addresses of most voters in the log, there would be no leader that could correct them.
func TestAVoterKeepsItsAddressIfItDoesNotRespondAtTheAdvertisedOne(t *testing.T) {
	for _, host := range []string{"typo", "node0"} {
		f := newQuorumOf(t, 3)
		f.wrongHosts = map[int]string{0: host, 1: host, 2: host}
		for range 2 {
			for _, n := range f.w.Nodes() {
				n.Kill()
				n.Start()
			}
			f.runFor(15 * time.Second)
			f.createTopic()
		}
		for _, n := range f.describe().Nodes {
			if got := n.Listeners[0].Host + ":9093"; got != world.Addr(int(n.NodeID)-1, world.Controller) {
				t.Errorf("voter %d has the address %s", n.NodeID, got)
			}
		}
	}
}

func TestAVoterIsNotAddedWithAnAddressAtWhichItDoesNotRespond(t *testing.T) {
	f := newQuorumOf(t, 1)
	for _, host := range []string{"typo", "node0", "node2"} {
		f.wrongHosts = map[int]string{1: host}
		f.toggleVoter(1)
		if got := f.voters(); len(got) != 1 {
			t.Fatalf("with the host %s the voters are %v", host, got)
		}
	}
}

func TestTheOnlyVoterMovesToAnotherAddress(t *testing.T) {
	f := newQuorumOf(t, 1)
	observers := f.w.Nodes()[1:]
	f.w.Nodes()[0].SetAddr(world.Controller, "a:9093")
	for _, n := range observers { // they need new bootstrap servers
		n.Kill()
		n.Start()
	}
	f.move(0, "a")
	f.toggleVoter(1)
	f.createTopic()
	if got := f.voters(); len(got) != 2 {
		t.Errorf("the voters are %v", got)
	}
}

func TestAControllerIsUnregisteredAfterItsVoteWasRemoved(t *testing.T) {
	f := newQuorumOf(t, 3)
	expect := func(id int32, want error) {
		t.Helper()
		resp := f.request(2, &kmsg.UnregisterControllerRequest{ControllerID: id})
		if got := kerr.ErrorForCode(wire.ErrorCode(resp)); got != want {
			t.Errorf("unregister controller %d: %v, want %v", id, got, want)
		}
	}
	expect(1, kerr.InvalidRequest)
	expect(2, kerr.InvalidRequest)
	f.toggleVoter(0) // the active controller: its successor must know it
	f.createTopic()
	observers := func() int { return len(f.describe().Topics[0].Partitions[0].Observers) }
	f.eventually("it observes", func() bool { return observers() == 1 })
	f.w.Nodes()[0].Kill()
	expect(1, nil)
	expect(1, kerr.ControllerIDNotRegistered)
	if observers() != 0 {
		t.Error("the controller is described as an observer")
	}
}
