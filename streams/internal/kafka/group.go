package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
)

// membership is the part of a Client that belongs to the group.
type membership struct {
	group     *kgo.Client
	stopGroup context.CancelFunc
	memberID  string // of the first assignment
	assigned  chan core.Assignment
	applied   chan struct{}
}

// Join fences the previous process of this instance and starts to join the group. status is called
// from another goroutine.
func (c *Client) Join(status func() *core.Status) (err error) {
	if c.ExactlyOnce {
		if _, _, err := c.data.ProducerID(c.ctx); err != nil {
			return c.failure("initialize transactions", err)
		}
	}
	if err := c.removePreviousMember(); err != nil {
		c.Log.Debug("a previous member of this instance may remain until its timeout", "error", err)
	}
	var topics []string
	for _, s := range c.plan.Sources {
		topics = append(topics, s.Topic)
	}
	balancer := &Balancer{Plan: c.plan, Standbys: c.Standbys, Address: c.Address, Status: status}
	ctx, stop := context.WithCancel(context.Background())
	c.assigned, c.applied, c.stopGroup = make(chan core.Assignment), make(chan struct{}, 1), stop
	c.group, err = c.newClient(kgo.WithContext(ctx), kgo.ClientID(c.name()), kgo.WithHooks(groupHook{c}),
		kgo.ConsumerGroup(c.plan.Name), kgo.ConsumeTopics(topics...), kgo.Balancers(balancer), kgo.DisableAutoCommit(),
		kgo.SessionTimeout(c.Timeout), kgo.HeartbeatInterval(min(c.Timeout/10, time.Second)),
		kgo.RebalanceTimeout(3*c.Timeout),
		kgo.OnPartitionsAssigned(func(_ context.Context, group *kgo.Client, _ map[string][]int32) {
			group.PauseFetchTopics(topics...)
			c.handOver(balancer.Latest)
		}))
	if err == nil && c.group.OptValues(kgo.InstanceID)[1] == true {
		return errors.New("remove kgo.InstanceID from Options.Client: an instance is identified by its state directory")
	}
	return err
}

// removePreviousMember saves the group from waiting for the timeout of a process that crashed.
func (c *Client) removePreviousMember() error {
	groups, err := c.admin.DescribeGroups(c.ctx, c.plan.Name)
	for _, m := range groups[c.plan.Name].Members {
		if m.ClientID == c.name() {
			c.Log.Info("replacing the member that used this state directory before", "host", m.ClientHost)
			req := kmsg.LeaveGroupRequest{
				Group: c.plan.Name, Members: []kmsg.LeaveGroupRequestMember{{MemberID: m.MemberID}},
			}
			_, err = req.RequestWith(c.ctx, c.data)
		}
	}
	return err
}

// handOver waits until the worker has applied an assignment. franz-go calls it after each
// rebalance, and does not join again before it returns.
func (c *Client) handOver(a core.Assignment) {
	select {
	case c.assigned <- a:
	case <-c.ctx.Done():
	}
	select {
	case <-c.applied:
	case <-c.ctx.Done():
	}
}

// ApplyAssignment calls apply if there is a new assignment.
func (c *Client) ApplyAssignment(apply func(core.Assignment) error) error {
	select {
	case a := <-c.assigned:
		id, _ := c.group.GroupMetadata()
		if c.memberID != "" && c.memberID != id {
			return c.failure("join the group", kerr.UnknownMemberID)
		}
		if c.memberID == "" {
			if err := c.recordVersion(); err != nil {
				return err
			}
		}
		c.memberID = id
		if err := apply(a); err != nil {
			return err
		}
		c.applied <- struct{}{}
	default:
	}
	return c.failure("join the group", c.ctx.Err())
}

// Rebalance implements core.Client.
func (c *Client) Rebalance() { c.group.ForceRebalance() }

func (c *Client) leave(ctx context.Context) error {
	if c.group == nil {
		return nil
	}
	err := c.group.LeaveGroupContext(ctx)
	c.stopGroup()
	c.group.Close()
	return err
}

// groupHook ends the client when it loses its membership.
type groupHook struct{ client *Client }

func (h groupHook) OnGroupManageError(err error) {
	if errors.Is(err, kerr.InconsistentGroupProtocol) {
		err = errors.New("its members have another topology; this instance can start when they have stopped")
	} else if errors.Is(err, kerr.InvalidSessionTimeout) {
		err = fmt.Errorf("change Options.Timeout: %w", err)
	}
	h.client.cancel(fmt.Errorf("group %s: %w", h.client.plan.Name, err))
}
