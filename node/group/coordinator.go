package group

import (
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/wire"
)

// Coordinator holds the groups of one partition of __consumer_offsets and their committed
// offsets. It is a state machine: requests, timers and metadata changes are its steps, and
// each step returns an Outcome.
type Coordinator struct {
	// SeesTopic reports whether the client of the next request may describe a topic; nil: all topics.
	// Regular expressions match only such topics.
	SeesTopic func(name string) bool

	config *Config
	topics topicCatalog
	rand   *rand.Rand
	timers env.Timers[timer]

	groups   map[string]group
	shares   shareGroups
	offsets  offsetStore
	isLoaded bool // the log is loaded: records replayed from now on are the coordinator's own

	regexLookups []string // ids of the groups whose regular expressions are being matched
	targetQueue  []string // ids of the large groups that wait for target assignments

	now  env.Time         // of the current step
	out  *Outcome         // of the current step
	room coordinator.Room // in the batch of out
}

// timer is a deadline of a group or of the coordinator. Values are comparable: setting an
// equal timer again moves it.
type timer interface{ fire(c *Coordinator) }

// New returns an empty coordinator. Replay the partition's log, then call Loaded. The
// config is read at each use, so its owner may change it between steps.
func New(config *Config, topics Topics, random *rand.Rand) *Coordinator {
	c := &Coordinator{
		config:  config,
		topics:  topicCatalog{Topics: topics},
		rand:    random,
		groups:  map[string]group{},
		offsets: newOffsetStore(),
	}
	c.shares = shareGroups{c: c, byTopic: map[env.UUID]map[string]*shareGroup{}}
	return c
}

// Loaded ends the loading of the log and starts the timers: sessions of the members, expiry
// of offsets. The coordinator takes requests from now on.
func (c *Coordinator) Loaded(now env.Time, outcome *Outcome) {
	c.beginStep(now, outcome)
	c.isLoaded = true
	c.topics.names = nil // TopicsChanged is not called while the log is loading
	for _, id := range c.groupIDs() {
		c.groups[id].onLoaded()
	}
	c.timers.Set(offsetExpiryTimer{}, now.Mono+c.config.OffsetsRetentionCheckInterval)
	c.timers.Set(deletedTopicTimer{}, now.Mono)
}

// Handle processes a request. The response is in out, or in the outcome of a later step if
// the request has to wait (JoinGroup, SyncGroup, changes of the state of share groups). The
// coordinator keeps no reference to the request's bytes.
//
// Requests that name several groups (DescribeGroups, DeleteGroups, ConsumerGroupDescribe,
// and OffsetFetch from version 8) may name only groups of this coordinator; the broker
// splits them and merges the responses. ListGroups returns the groups of this coordinator.
// WriteTxnMarkers has one marker, and only this coordinator's partition.
//
// The owner drops responses to clients that have disconnected. Their members stay in the
// group until the session times out.
func (c *Coordinator) Handle(now env.Time, token Token, client Caller, req kmsg.Request, outcome *Outcome) {
	c.beginStep(now, outcome)
	from := requester{token, client}
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		c.joinGroup(from, req)
	case *kmsg.SyncGroupRequest:
		c.syncGroup(from, req)
	case *kmsg.HeartbeatRequest:
		c.classicHeartbeat(from, req)
	case *kmsg.LeaveGroupRequest:
		c.leaveGroup(from, req)
	case *kmsg.OffsetCommitRequest:
		c.commitOffsets(from, req)
	case *kmsg.TxnOffsetCommitRequest:
		c.commitTxnOffsets(from, req)
	case *kmsg.WriteTxnMarkersRequest:
		c.writeMarker(from, req)
	case *kmsg.OffsetFetchRequest:
		c.fetchOffsets(from, req)
	case *kmsg.OffsetDeleteRequest:
		c.deleteOffsets(from, req)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		c.consumerGroupHeartbeat(from, req)
	case *kmsg.ConsumerGroupDescribeRequest:
		c.describeConsumerGroups(from, req)
	case *kmsg.ListGroupsRequest:
		c.listGroups(from, req)
	case *kmsg.DescribeGroupsRequest:
		c.describeGroups(from, req)
	case *kmsg.DeleteGroupsRequest:
		c.deleteGroups(from, req)
	case *kmsg.ShareGroupHeartbeatRequest:
		c.shareGroupHeartbeat(from, req)
	case *kmsg.ShareGroupDescribeRequest:
		c.describeShareGroups(from, req)
	case *kmsg.DescribeShareGroupOffsetsRequest:
		c.shares.describeOffsets(from, req)
	case *kmsg.AlterShareGroupOffsetsRequest:
		c.shares.alterOffsets(from, req)
	case *kmsg.DeleteShareGroupOffsetsRequest:
		c.shares.deleteOffsets(from, req)
	default:
		// streams groups are not implemented
		c.out.reply(token, wire.ErrorResponse(req, kerr.UnsupportedVersion.Code))
	}
}

// TopicsChanged tells the groups that topics were created, deleted or got more partitions.
// Offsets of deleted topics are removed soon after. It need not be called before Loaded.
func (c *Coordinator) TopicsChanged(now env.Time, outcome *Outcome) {
	c.beginStep(now, outcome)
	c.timers.Set(deletedTopicTimer{}, now.Mono)
	c.topics.changed()
	c.shares.dropDeletedTopics()
}

// Next returns the time at which Fire is to be called; ok is false if no timer is set.
func (c *Coordinator) Next() (at time.Duration, any bool) { return c.timers.Next() }

// Fire runs the timers that are due.
func (c *Coordinator) Fire(now env.Time, outcome *Outcome) {
	c.beginStep(now, outcome)
	for {
		t, due := c.timers.Pop(now.Mono)
		if !due {
			return
		}
		t.fire(c)
	}
}

// beginStep sets the time and the outcome of the step that begins.
func (c *Coordinator) beginStep(now env.Time, outcome *Outcome) {
	c.now, c.out, c.room = now, outcome, coordinator.NewRoom(c.config.MaxBatchBytes)
	c.room.Take(outcome.Records...)
}
