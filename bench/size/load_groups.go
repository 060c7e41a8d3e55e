package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

const (
	groupTopic        = "consumed"
	heartbeatInterval = 5 * time.Second // the default of group.consumer.heartbeat.interval.ms
	unknownNode       = -1
)

// groups is a load of consumer groups (KIP-848). Each has a committed offset, and one member that sends heartbeats.
// The members share the connections of a few clients.
type groups struct {
	cluster *cluster
	count   int
	clients []*kgo.Client
	members []*member
	stop    context.CancelFunc // ends the heartbeats; nil: none are sent
	running sync.WaitGroup
}

// member is the only member of a group.
type member struct {
	client *kgo.Client
	group  string

	mu          sync.Mutex // one heartbeat at a time
	coordinator int32      // or unknownNode
	epoch       int32      // 0: it has not joined
}

func (l *groups) create(ctx context.Context) ([]string, error) {
	if err := l.cluster.createTopics(ctx, []string{groupTopic}, 1); err != nil {
		return nil, err
	}
	if err := l.addMembers(); err != nil {
		return nil, err
	}
	ctx, l.stop = context.WithCancel(ctx)
	start := time.Now()
	err := inParallel(l.count, func(i int) error {
		m := l.members[i]
		if err := poll(ctx, func() error { return m.commit(ctx) }); err != nil {
			return err
		}
		if err := poll(ctx, func() error { return m.heartbeat(ctx) }); err != nil {
			return err
		}
		first := start.Add(heartbeatInterval * time.Duration(i) / time.Duration(l.count))
		l.running.Go(func() { m.sendHeartbeats(ctx, first) })
		return nil
	})
	return []string{groupTopic, "__consumer_offsets"}, err
}

// addMembers creates the members with their clients.
func (l *groups) addMembers() error {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(int16(kmsg.OffsetCommit), 9) // the last one with the names of topics
	for range parallelCalls {
		client, err := kgo.NewClient(kgo.SeedBrokers(l.cluster.BootstrapServers()...), kgo.MaxVersions(versions),
			kgo.RequestRetries(0))
		if err != nil {
			return err
		}
		l.clients = append(l.clients, client)
	}
	for i := range l.count {
		l.members = append(l.members, &member{
			client: l.clients[i%parallelCalls], group: fmt.Sprintf("group-%05d", i),
			coordinator: unknownNode,
		})
	}
	return nil
}

// awaitServed returns when a heartbeat of each member has succeeded.
func (l *groups) awaitServed(ctx context.Context) error {
	return inParallel(l.count, func(i int) error {
		return poll(ctx, func() error { return l.members[i].heartbeat(ctx) })
	})
}

func (l *groups) close() {
	if l.stop != nil {
		l.stop()
	}
	l.running.Wait()
	for _, client := range l.clients {
		client.Close()
	}
}

// sendHeartbeats sends a heartbeat at each multiple of the interval after a time, until ctx ends.
func (m *member) sendHeartbeats(ctx context.Context, first time.Time) {
	for pause(ctx, heartbeatInterval-time.Since(first)%heartbeatInterval) == nil {
		_ = m.heartbeat(ctx) // it may fail while a node is down; awaitServed checks all members
	}
}

// heartbeat joins the group, or keeps the member in it.
func (m *member) heartbeat(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.MemberEpoch = m.group, "member", m.epoch
	if m.epoch == 0 {
		req.RebalanceTimeoutMillis, req.SubscribedTopicNames = 300_000, []string{groupTopic}
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	}
	return m.withCoordinator(ctx, func(coordinator *kgo.Broker) error {
		resp, err := req.RequestWith(ctx, coordinator)
		if err != nil {
			return err
		}
		switch resp.ErrorCode {
		case 0:
			m.epoch = resp.MemberEpoch
		case kerr.UnknownMemberID.Code, kerr.FencedMemberEpoch.Code:
			m.epoch = 0
		}
		return kerr.ErrorForCode(resp.ErrorCode)
	})
}

// commit commits an offset for the group, which has no member yet.
func (m *member) commit(ctx context.Context) error {
	t := kmsg.OffsetCommitRequestTopic{Topic: groupTopic}
	t.Partitions = append(t.Partitions, kmsg.NewOffsetCommitRequestTopicPartition())
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group, req.Topics = m.group, []kmsg.OffsetCommitRequestTopic{t}
	return m.withCoordinator(ctx, func(coordinator *kgo.Broker) error {
		resp, err := req.RequestWith(ctx, coordinator)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	})
}

// withCoordinator sends a request to the coordinator of the group. After an error it looks the coordinator up, and
// sends the request again.
func (m *member) withCoordinator(ctx context.Context, send func(*kgo.Broker) error) error {
	if m.coordinator != unknownNode && send(m.client.Broker(int(m.coordinator))) == nil {
		return nil
	}
	m.coordinator = unknownNode
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.CoordinatorKeys = []string{m.group}
	resp, err := req.RequestWith(ctx, m.client)
	if err != nil {
		return err
	}
	if err := kerr.ErrorForCode(resp.Coordinators[0].ErrorCode); err != nil {
		return err
	}
	m.coordinator = resp.Coordinators[0].NodeID
	return send(m.client.Broker(int(m.coordinator)))
}
