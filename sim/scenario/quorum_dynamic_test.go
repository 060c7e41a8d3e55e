package scenario_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/broker"
	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/wire"
	"odradek/sim/world"
)

// dynamicQuorum is a cluster of three nodes with controller.quorum.bootstrap.servers. The first
// node is formatted as the only voter.
type dynamicQuorum struct {
	t      *testing.T
	w      *world.World
	rng    *rand.Rand
	lastID int32
	topics []string // names

	wrongHosts map[int]string // by node: advertised and added instead of the host of its controller listener
}

func newDynamicQuorum(t *testing.T, seed uint64) *dynamicQuorum {
	f := &dynamicQuorum{t: t, w: world.NewWorld(seed), rng: rand.New(rand.NewPCG(seed, 7))}
	t.Cleanup(f.w.Close)
	for range 3 {
		f.w.AddNode(f.machines, world.DataDir)
	}
	return f
}

func (f *dynamicQuorum) machines(b world.Boot) []env.Machine {
	n := f.w.Nodes()[b.Node]
	var addresses []string
	for _, x := range f.w.Nodes() { // the nodes added so far
		addresses = append(addresses, x.Addr(world.Controller))
	}
	c, _, err := config.Load([]config.Setting{
		{Key: "node.id", Value: fmt.Sprint(b.Node + 1)}, {Key: "log.dirs", Value: world.DataDir},
		{
			Key:   "listeners",
			Value: "PLAINTEXT://" + n.Addr(world.Plaintext) + ",CONTROLLER://" + n.Addr(world.Controller),
		},
		{
			Key:   "advertised.listeners",
			Value: "PLAINTEXT://" + n.Addr(world.Plaintext) + ",CONTROLLER://" + f.advertisedHost(b.Node) + ":9093",
		},
		{Key: "controller.listener.names", Value: world.Controller},
		{Key: "controller.quorum.bootstrap.servers", Value: strings.Join(addresses, ",")},
		{Key: "metadata.log.max.record.bytes.between.snapshots", Value: fmt.Sprint(200 + f.rng.IntN(2000))},
	}, nil)
	if err != nil {
		f.t.Fatal(err)
	}
	if b.Node == 0 && b.Incarnation == 0 {
		f.format(n.Disk(), c)
	}
	machines, err := broker.New(c, b.Rand)
	if err != nil {
		f.t.Fatal(err)
	}
	return machines
}

func (f *dynamicQuorum) advertisedHost(node int) string {
	host, _, _ := strings.Cut(f.w.Nodes()[node].Addr(world.Controller), ":")
	return cmp.Or(f.wrongHosts[node], host)
}

// format does the same as "odradek format".
func (f *dynamicQuorum) format(d *world.Disk, c *config.Broker) {
	files, err := controller.Format(c, controller.FormatOptions{ClusterID: "c", Standalone: true}, 1, f.rng)
	if err != nil {
		f.t.Fatal(err)
	}
	for i, x := range files {
		id := env.FileID(1_000_000 + i)
		for _, op := range []env.Disk{
			{Kind: env.Mkdir, Path: path.Dir(x.Path)}, {Kind: env.Open, File: id, Path: x.Path, Flags: env.Create},
			{Kind: env.Write, File: id, Data: x.Data}, {Kind: env.Sync, File: id}, {Kind: env.Close, File: id},
			{Kind: env.SyncDir, Path: path.Dir(x.Path)}, {Kind: env.SyncDir, Path: world.DataDir},
		} {
			if done := d.Do(&op); done.Err != nil {
				f.t.Fatal(op.Kind, done.Err)
			}
		}
	}
}

// request sends a request to a node. It returns nil if the node fails before it answers.
func (f *dynamicQuorum) request(node int, req kmsg.Request) kmsg.Response {
	f.t.Helper()
	conn, err := world.OracleTransport{World: f.w, Node: f.w.Nodes()[node]}.Dial()
	if err != nil {
		f.t.Fatal(err)
	}
	defer conn.Close()
	f.lastID++
	frame, _, err := conn.RoundTrip(wire.AppendRequest(nil, f.lastID, "test", req)[4:], true)
	if err != nil {
		f.t.Fatalf("%T: %v", req, err)
	}
	if frame == nil {
		return nil
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		f.t.Fatal(err)
	}
	return resp
}

func (f *dynamicQuorum) runFor(d time.Duration) {
	f.w.Run(f.w.Now()+d, 10_000_000, func() bool { return false })
}

// eventually runs the world until condition is true. It fails the test after 30 s of virtual time.
func (f *dynamicQuorum) eventually(description string, condition func() bool) {
	f.t.Helper()
	eventually(f.t, f.w, 30*time.Second, 500*time.Millisecond, description, condition)
}

// voters returns the node ids of the voters.
func (f *dynamicQuorum) voters() (ids []int32) {
	for _, v := range f.describe().Topics[0].Partitions[0].CurrentVoters {
		ids = append(ids, v.ReplicaID)
	}
	return ids
}

// describe returns the state of the quorum.
func (f *dynamicQuorum) describe() (resp *kmsg.DescribeQuorumResponse) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Version = 2
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", make([]kmsg.DescribeQuorumRequestTopicPartition, 1)
	req.Topics = append(req.Topics, t)
	f.eventually("describe the quorum", func() bool {
		node := f.rng.IntN(3)
		if f.w.Nodes()[node].Down() {
			return false
		}
		resp, _ = f.request(node, req).(*kmsg.DescribeQuorumResponse)
		return resp != nil && len(resp.Topics) > 0 && len(resp.Topics[0].Partitions[0].CurrentVoters) > 0
	})
	return resp
}

// toggleVoter makes an observer a voter, and a voter an observer unless it is the last one.
func (f *dynamicQuorum) toggleVoter(node int) {
	f.eventually("let clients in", f.w.Nodes()[node].Up)
	text, _ := f.w.Nodes()[node].Disk().Durable(path.Join(world.DataDir, "meta.properties"))
	p, err := logdir.ParseMetaProperties(text)
	if err != nil {
		f.t.Fatal(err)
	}
	votes := false
	all := f.voters()
	for _, id := range all {
		votes = votes || int(id) == node+1
	}
	host := f.advertisedHost(node)
	switch {
	case !votes:
		req := kmsg.NewPtrAddRaftVoterRequest()
		req.TimeoutMillis, req.VoterID, req.VoterDirectoryID = 10_000, int32(node+1), p.DirectoryID
		req.Listeners = []kmsg.AddRaftVoterRequestListener{{Name: world.Controller, Host: host, Port: 9093}}
		f.request(f.rng.IntN(3), req)
	case len(all) > 1:
		req := kmsg.NewPtrRemoveRaftVoterRequest()
		req.VoterID, req.VoterDirectoryID = int32(node+1), p.DirectoryID
		f.request(f.rng.IntN(3), req)
	}
}

// createTopic creates another topic.
func (f *dynamicQuorum) createTopic() {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = 7, 10_000
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = fmt.Sprintf("t%d", len(f.topics)), 1, 1
	req.Topics = append(req.Topics, t)
	f.eventually("create "+t.Topic, func() bool {
		resp, ok := f.request(f.rng.IntN(3), req).(*kmsg.CreateTopicsResponse)
		return ok && (resp.Topics[0].ErrorCode == 0 || resp.Topics[0].ErrorCode == 36) // 36: the topic exists already
	})
	f.topics = append(f.topics, t.Topic)
}

// crashNode ends a node's process and starts it after a while.
func (f *dynamicQuorum) crashNode(node int) {
	n := f.w.Nodes()[node]
	if f.rng.IntN(2) == 0 {
		n.Kill()
	} else {
		n.PowerCut()
	}
	f.runFor(time.Duration(f.rng.IntN(3000)) * time.Millisecond)
	n.Start()
}

// knowsAllTopics reports whether a node has the metadata of all topics.
func (f *dynamicQuorum) knowsAllTopics(node int) bool {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	resp, ok := f.request(node, req).(*kmsg.MetadataResponse)
	found := map[string]bool{}
	if ok {
		for _, t := range resp.Topics {
			found[*t.Topic] = true
		}
	}
	for _, name := range f.topics {
		if !found[name] {
			return false
		}
	}
	return true
}

func TestADynamicQuorumLosesNothingWhileVotersComeAndGo(t *testing.T) {
	for seed := range uint64(shortened(24)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			f := newDynamicQuorum(t, seed)
			f.createTopic()
			for range 12 {
				node := f.rng.IntN(3)
				switch f.rng.IntN(3) {
				case 0:
					f.crashNode(node)
				default:
					f.toggleVoter(node)
				}
				f.createTopic()
			}
			for node := range 3 {
				f.eventually(fmt.Sprintf("node %d knows all topics", node+1), func() bool {
					return f.knowsAllTopics(node)
				})
			}
			if f.w.Crash() != nil {
				t.Fatal(f.w.Crash())
			}
		})
	}
}

// The voters were added after the first snapshot, and one node is an observer in every other seed.
func TestADynamicQuorumSurvivesTheLossOfItsVotesOnAllNodes(t *testing.T) {
	for seed, files := range []string{"quorum-state", "quorum-state", "*quorum-state", "*quorum-state"} {
		f := newDynamicQuorum(t, uint64(seed))
		voters := 2 + seed%2
		for node := 1; node < voters; node++ {
			f.toggleVoter(node)
		}
		f.runFor(2 * time.Second) // a voter that still observes does not report its epoch
		for range 2 {
			f.createTopic()
			for _, n := range f.w.Nodes() {
				n.Kill()
				for _, file := range (accidentRow{patterns: "__cluster_metadata-0/" + files}).paths(n) {
					n.Disk().RemoveAll(file)
				}
				n.Start()
			}
		}
		f.createTopic()
		for node, n := range f.w.Nodes() {
			f.eventually("all topics are known", func() bool { return f.knowsAllTopics(node) })
			aside := (accidentRow{patterns: "odradek-damaged-*"}).paths(n)
			if len(aside) > 0 || len(f.voters()) != voters {
				t.Errorf("without %s: voters %v, set aside: %v", files, f.voters(), aside)
			}
		}
	}
}
