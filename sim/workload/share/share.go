package share

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker/shareclient"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// With ShareParams.LargeJobs, the dead-letter topic takes the letter of any job without its value, but not with a large
// one.
const (
	smallLetterBytes = 600
	largeValueBytes  = 400
)

// shareWorkload is the state that these clients have in common.
type shareWorkload struct {
	*client.Env
	workload.ShareParams
	codecs  *record.Compressor
	clients []func(*client.Script) // each works until the workload is stopped
	running []*client.Script
	members []*shareMember

	delivered    map[position]deliveredRecord // the first delivery of each
	deletedBelow map[int32]int64              // by partition: the largest offset in a DeleteRecords
	drainedAt    map[int32]int64              // by partition: the last start offset of the group
	epochs       map[leaderProbe]int64        // the largest leader epoch that a node has confirmed
	isDraining   bool                         // the members accept all records, although the workload is stopped
}

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	x := &shareWorkload{
		Env: e, ShareParams: e.Params.ShareGroups, codecs: record.NewCompressor(),
		deletedBelow: map[int32]int64{}, drainedAt: map[int32]int64{}, epochs: map[leaderProbe]int64{},
		delivered: map[position]deliveredRecord{},
	}
	return client.Phases{
		Setup: x.setup, Start: x.start, Resume: x.start, IsIdle: x.isIdle, Finish: x.drain, Check: x.check,
		Pending: func() string { return "a client of the share group has not stopped" },
	}
}

func (x *shareWorkload) setup() error {
	x.OwnTopics = append(x.OwnTopics, workload.QueueTopic)
	configs := x.Params.QueueConfigs(x.Conditions.Cluster)
	isReady := x.RunScript(client.SetupTimeout, func(s *client.Script) {
		x.Queue = x.CreateTopicWith(s, workload.QueueTopic, x.Partitions, configs)
	})
	if !x.LateTopic || (x.AutoCreates && !x.keepsDefaultTopics()) {
		isReady = isReady && x.createDeadLetterTopic()
	}
	isReady = isReady && x.play("configurer", func(c *shareClient) {
		c.configure(shareclient.ConfigRequest(x.Group, x.GroupConfigs()...))
	})
	x.addClients()
	isReady = isReady && x.OnEachBroker(func(*client.Session) {})
	return client.ErrorUnless(isReady, "the share group could not be set up")
}

// keepsDefaultTopics reports whether a topic with one replica and the default retention keeps its records.
func (x *shareWorkload) keepsDefaultTopics() bool {
	mayLoseReplica := x.Conditions.LosesStorage || x.Conditions.FlipsRecords
	return !x.Params.IsLong() && !x.Exempts(exemption.NoCopyLeft, mayLoseReplica) && !x.LosesMetadata() &&
		x.HasRightMajority()
}

func (x *shareWorkload) createDeadLetterTopic() bool {
	if !x.Group.DeadLetters {
		return true
	}
	configs := x.Params.ConfigsWithoutRetention(x.Conditions.Cluster)
	configs = append(configs, "errors.deadletterqueue.group.enable", "true")
	if x.LargeJobs {
		configs = append(configs, "max.message.bytes", fmt.Sprint(smallLetterBytes))
	}
	x.OwnTopics = append(x.OwnTopics, workload.DeadLetterTopic)
	return x.RunScript(client.SetupTimeout, func(s *client.Script) {
		x.CreateTopicWith(s, workload.DeadLetterTopic, min(x.Partitions, 2), configs)
	})
}

func (x *shareWorkload) addClients() {
	x.clients = append(x.clients, (&queueWriter{shareClient: x.newShareClient("queue-writer")}).run)
	if x.Params.HasTransactions() {
		c := x.newShareClient("queue-transactions")
		x.clients = append(x.clients, (&queueWriter{shareClient: c, txnID: &c.client.Name}).run)
	}
	for i, b := range x.Members {
		m := &shareMember{shareClient: x.newShareClient(fmt.Sprint("worker-", i)), behavior: b}
		m.restart()
		x.members, x.clients = append(x.members, m), append(x.clients, m.run)
	}
	if x.Administers {
		x.clients = append(x.clients, (&shareAdmin{shareClient: x.newShareClient("share-admin")}).run)
	}
}

func (x *shareWorkload) start() { x.running = kafka.MapEach(x.clients, x.StartScript) }

func (x *shareWorkload) isIdle() bool {
	return !slices.ContainsFunc(x.running, func(s *client.Script) bool { return !s.IsDone })
}

// play runs the world until a new client is done. It returns false if that takes too long.
func (x *shareWorkload) play(name string, body func(*shareClient)) bool {
	c := x.newShareClient(name)
	s := x.StartScript(func(s *client.Script) {
		c.script = s
		body(c)
	})
	return x.World.RunUntil(client.InSyncTimeout, func() bool { return s.IsDone })
}

// shareClient is a client of the workload. It has one request at a time.
type shareClient struct {
	*shareWorkload
	client      *client.Client
	script      *client.Script
	coordinator int // index of the node; -1: unknown
}

func (x *shareWorkload) newShareClient(name string) *shareClient {
	c := &shareClient{shareWorkload: x, client: x.NewClient(name), coordinator: -1}
	c.client.SetTimeout(time.Second)
	return c
}

// call sends a request once. The error is that of the connection, or the first one in the response.
func (c *shareClient) call(node int, req kmsg.Request) (kmsg.Response, error) {
	resp, err := c.script.Call(c.client, node, req)
	if err != nil {
		return nil, err
	}
	return resp, kerr.ErrorForCode(kafka.FirstErrorCode(resp))
}

// callLeader sends a request once to the leader of a partition in the newest metadata.
func (c *shareClient) callLeader(t kafka.Partition, req kmsg.Request) (kmsg.Response, error) {
	p := c.NewestPartition(t)
	if p == nil || p.Leader < 0 {
		return nil, kerr.LeaderNotAvailable
	}
	return c.call(kafka.NodeIndex(p.Leader, 0), req)
}

// callCoordinator sends a request once to the coordinator of a group or a transactional id.
func (c *shareClient) callCoordinator(keyType wire.KeyType, key string, req kmsg.Request) (kmsg.Response, error) {
	if c.coordinator < 0 {
		find := &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorType: int8(keyType), CoordinatorKey: key}
		resp, err := c.call(c.RandomNode(), find)
		if err != nil {
			return nil, err
		}
		c.coordinator = kafka.NodeIndex(resp.(*kmsg.FindCoordinatorResponse).NodeID, 0)
	}
	resp, err := c.call(c.coordinator, req)
	if err != nil {
		c.coordinator = -1
	}
	return resp, err
}

// configure repeats a change of configs until it succeeds.
func (c *shareClient) configure(req kmsg.Request) {
	c.repeat(func() error {
		_, err := c.call(c.RandomNode(), req)
		return err
	})
}

// repeat calls attempt until it succeeds.
func (c *shareClient) repeat(attempt func() error) {
	for attempt() != nil {
		c.script.Sleep(5 * client.RetryAfter)
	}
}

// listOffset returns the start or the end of a partition.
func (c *shareClient) listOffset(t kafka.Partition, spec int64) (int64, error) {
	resp, err := c.callLeader(t, kafka.ListOffsetsRequest(t, -1, spec))
	if err != nil {
		return 0, err
	}
	return kafka.FirstOffsetResult(resp).Offset, nil
}
