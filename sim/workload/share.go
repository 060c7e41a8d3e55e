package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker/shareclient"
	"odradek/node/record"
	"odradek/node/wire"
)

// A share group works through a topic of its own, the queue:
//
//	queueWriter --> queue --> shareMember --> history <-- at the end: the records that were never removed,
//	                  '--> dead letters -------------------^          and the dead letters (share_check.go)
//
// A shareAdmin alters and deletes the offsets of a second group on the same topic.

const (
	queueTopic      = "queue"
	deadLetterTopic = "dlq.queue"

	deadLetterNameConfig = "errors.deadletterqueue.topic.name"
)

// shareWorkload is the state that these clients have in common.
type shareWorkload struct {
	*environment
	shareParams
	codecs  *record.Compressor
	clients []func(*script) // each works until the workload is stopped
	running []*script
	members []*shareMember

	deletedBelow map[int32]int64       // by partition: the largest offset in a DeleteRecords
	drainedAt    map[int32]int64       // by partition: the last start offset of the group
	epochs       map[leaderProbe]int64 // the largest leader epoch that a node has confirmed
	isDraining   bool                  // the members accept all records, although the workload is stopped
}

func sharePhases(e *environment) phases {
	x := &shareWorkload{
		environment: e, shareParams: e.params.ShareGroups, codecs: record.NewCompressor(),
		deletedBelow: map[int32]int64{}, drainedAt: map[int32]int64{}, epochs: map[leaderProbe]int64{},
	}
	return phases{
		setup: x.setup, start: x.start, resume: x.start, isIdle: x.isIdle, finish: x.drain, check: x.check,
		pending: func() string { return "a client of the share group has not stopped" },
	}
}

func (x *shareWorkload) setup() error {
	x.ownTopics = append(x.ownTopics, queueTopic)
	configs := x.params.queueConfigs(x.conditions.Cluster)
	x.createTopicWith(queueTopic, x.Partitions, configs, func(all []topicPartition) { x.queue = all })
	isReady := x.w.RunUntil(setupTimeout, func() bool { return x.queue != nil })
	if !x.LateTopic || (x.AutoCreates && !x.keepsDefaultTopics()) {
		isReady = isReady && x.createDeadLetterTopic()
	}
	isReady = isReady && x.play("configurer", func(c *shareClient) {
		c.configure(shareclient.ConfigRequest(x.Group, x.groupConfigs()...))
	})
	x.addClients()
	isReady = isReady && x.onEachBroker(func(_ *metadataSession, done func()) { done() })
	return errorUnless(isReady, "the share group could not be set up")
}

// keepsDefaultTopics reports whether a topic with one replica and the default retention keeps its records.
func (x *shareWorkload) keepsDefaultTopics() bool {
	return x.keepsAllFiles() && x.hasExactClocks() && !x.params.IsLong()
}

func (x *shareWorkload) createDeadLetterTopic() bool {
	if !x.Group.DeadLetters {
		return true
	}
	exists := false
	configs := x.params.configsWithoutRetention(x.conditions.Cluster)
	configs = append(configs, "errors.deadletterqueue.group.enable", "true")
	x.ownTopics = append(x.ownTopics, deadLetterTopic)
	x.createTopicWith(deadLetterTopic, min(x.Partitions, 2), configs, func([]topicPartition) { exists = true })
	return x.w.RunUntil(setupTimeout, func() bool { return exists })
}

func (x *shareWorkload) addClients() {
	x.clients = append(x.clients, (&queueWriter{shareClient: x.newShareClient("queue-writer")}).run)
	if x.txns != nil {
		c := x.newShareClient("queue-transactions")
		x.clients = append(x.clients, (&queueWriter{shareClient: c, txnID: &c.client.name}).run)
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

func (x *shareWorkload) start() { x.running = mapEach(x.clients, x.startScript) }

func (x *shareWorkload) isIdle() bool {
	return !slices.ContainsFunc(x.running, func(s *script) bool { return !s.isDone })
}

// play runs the world until a new client is done. It returns false if that takes too long.
func (x *shareWorkload) play(name string, body func(*shareClient)) bool {
	c := x.newShareClient(name)
	s := x.startScript(func(s *script) {
		c.script = s
		body(c)
	})
	return x.w.RunUntil(inSyncTimeout, func() bool { return s.isDone })
}

// shareClient is a client of the workload. It has one request at a time.
type shareClient struct {
	*shareWorkload
	client      *client
	script      *script
	coordinator int // index of the node; -1: unknown
}

func (x *shareWorkload) newShareClient(name string) *shareClient {
	c := &shareClient{shareWorkload: x, client: x.newClient(name), coordinator: -1}
	c.client.setTimeout(time.Second)
	return c
}

// call sends a request once. The error is that of the connection, or the first one in the response.
func (c *shareClient) call(node int, req kmsg.Request) (kmsg.Response, error) {
	resp, err := c.script.call(c.client, node, req)
	if err != nil {
		return nil, err
	}
	return resp, kerr.ErrorForCode(firstErrorCode(resp))
}

// callLeader sends a request once to the leader of a partition in the newest metadata.
func (c *shareClient) callLeader(t topicPartition, req kmsg.Request) (kmsg.Response, error) {
	p := c.newestPartition(t)
	if p == nil || p.Leader < 0 {
		return nil, kerr.LeaderNotAvailable
	}
	return c.call(nodeIndex(p.Leader, 0), req)
}

// callCoordinator sends a request once to the coordinator of a group or a transactional id.
func (c *shareClient) callCoordinator(keyType wire.KeyType, key string, req kmsg.Request) (kmsg.Response, error) {
	if c.coordinator < 0 {
		find := &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorType: int8(keyType), CoordinatorKey: key}
		resp, err := c.call(c.randomNode(), find)
		if err != nil {
			return nil, err
		}
		c.coordinator = nodeIndex(resp.(*kmsg.FindCoordinatorResponse).NodeID, 0)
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
		_, err := c.call(c.randomNode(), req)
		return err
	})
}

// repeat calls attempt until it succeeds.
func (c *shareClient) repeat(attempt func() error) {
	for attempt() != nil {
		c.script.sleep(5 * retryAfter)
	}
}

// listOffset returns the start or the end of a partition.
func (c *shareClient) listOffset(t topicPartition, spec int64) (int64, error) {
	resp, err := c.callLeader(t, listOffsetsRequest(t, -1, spec))
	if err != nil {
		return 0, err
	}
	return firstOffsetResult(resp).Offset, nil
}
