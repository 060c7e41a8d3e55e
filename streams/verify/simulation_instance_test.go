package verify

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
	"odradek/streams/internal/kafka"
	"odradek/streams/internal/memory"
)

const sessionTimeoutMs = 1000

var errCrashed = errors.New("crashed")

// simInstance is an instance of the application, with its faults.
type simInstance struct {
	*process
	name         string
	disk, synced memory.Disk
	deployment   // in a rollout
}

func (i *simInstance) run() {
	for i.fault = i.drawFault; !i.ended; i.sleep(100 * time.Millisecond) {
		switch err := i.session(); {
		case errors.Is(err, errCrashed):
			i.damageDisk()
			i.sleep(i.upTo(3 * time.Second))
		case errors.Is(err, errReplaced):
		case errors.As(err, new(*core.UpgradeError)): // of a task: the instance was suspended while another version ran
			i.giveUpVersion()
		case errors.Is(err, kerr.UnknownMemberID), errors.Is(err, kerr.ProducerFenced),
			errors.Is(err, kerr.InvalidProducerEpoch):
			i.seen["fenced zombie"]++
		case !errors.Is(err, errDisconnected) && !errors.As(err, new(*kerr.Error)) && !i.ended:
			i.finish(err)
		}
	}
}

// drawFault crashes or suspends the instance. That is most likely in a commit.
func (i *simInstance) drawFault(key kmsg.Key) error {
	oneIn := 30 * i.faultRarity
	if key == kmsg.AddOffsetsToTxn || key == kmsg.EndTxn {
		oneIn = i.faultRarity
	}
	if i.isHealed() || oneIn == 0 || i.world.Rand.IntN(oneIn) > 0 {
		return nil
	}
	if i.world.Rand.IntN(2) == 0 {
		i.seen["crash"]++
		return errCrashed
	}
	i.sleep(i.upTo(i.faultPeriod / 3))
	return nil
}

func (i *simInstance) damageDisk() {
	switch i.world.Rand.IntN(3) {
	case 0:
		i.seen["lost disk"]++
		i.disk, i.synced, i.name = memory.Disk{}, memory.Disk{}, i.name+"x" // the id was on the disk
	case 1:
		i.seen["lost writes"]++
		i.disk = i.synced.Clone()
	}
}

func (i *simInstance) session() error {
	c, err := i.newClient(i.name)
	if err != nil {
		return err
	}
	plan := i.plan
	if i.rollout != nil {
		plan, err = i.prepareVersion(c)
		if err != nil {
			return err
		}
	}
	w, err := core.NewWorker(core.Config{
		Plan:           plan,
		Client:         c,
		Disk:           i.disk,
		Host:           memory.Host(func() time.Time { return time.UnixMilli(i.world.WallClock()) }),
		Context:        c.Context,
		Log:            slog.New(slog.DiscardHandler),
		ExactlyOnce:    true,
		IdleTimeout:    i.plan.IdleTimeout,
		CommitInterval: 100*time.Millisecond + i.upTo(300*time.Millisecond),
		CacheBytes:     1 << (9 + i.world.Rand.IntN(10)),
	})
	if err != nil {
		return err
	}
	balancer := &kafka.Balancer{Plan: plan, Standbys: i.standbys, Status: w.Status}
	for err == nil {
		err = c.takePartInGroup(balancer, w)
		for until := i.world.Now() + 200*time.Millisecond; err == nil && !i.ended && i.world.Now() < until; {
			err = w.Step()
			if err == nil && i.rollout != nil {
				err = i.interrupt(c, w)
			}
		}
		if i.world.Rand.IntN(10) == 0 {
			i.synced = i.disk.Clone()
		}
	}
	return err
}

// takePartInGroup sends a heartbeat, and joins if the group rebalances.
func (c *simClient) takePartInGroup(b *kafka.Balancer, w *core.Worker) (err error) {
	for isFirst := true; isFirst || (c.mustJoin && err == nil); isFirst = false {
		if c.mustJoin {
			err = c.join(b, w)
		} else {
			err = c.heartbeat()
		}
	}
	return err
}

// groupError returns nil for a code that only requires a join.
func (c *simClient) groupError(code int16) error {
	c.mustJoin = code == kerr.RebalanceInProgress.Code || code == kerr.MemberIDRequired.Code
	if c.mustJoin {
		return nil
	}
	return kerr.ErrorForCode(code)
}

func (c *simClient) heartbeat() error {
	req := kmsg.HeartbeatRequest{Group: c.plan.Name, MemberID: c.MemberID, Generation: c.Generation}
	resp, err := req.RequestWith(c.Context, c)
	if err != nil {
		return err
	}
	return c.groupError(resp.ErrorCode)
}

func (c *simClient) join(b *kafka.Balancer, w *core.Worker) error {
	req := kmsg.JoinGroupRequest{
		Group:                  c.plan.Name,
		MemberID:               c.MemberID,
		ProtocolType:           "consumer",
		SessionTimeoutMillis:   sessionTimeoutMs,
		RebalanceTimeoutMillis: 2 * sessionTimeoutMs,
		Protocols: []kmsg.JoinGroupRequestProtocol{
			{Name: b.ProtocolName(), Metadata: b.JoinGroupMetadata(nil, nil, c.Generation)},
		},
	}
	resp, err := req.RequestWith(c.Context, c)
	if err != nil {
		return err
	}
	c.MemberID = cmp.Or(c.MemberID, resp.MemberID)
	if resp.ErrorCode != 0 {
		return c.groupError(resp.ErrorCode)
	}
	c.Generation = resp.Generation
	return c.sync(b, w, resp.Members)
}

func (c *simClient) sync(b *kafka.Balancer, w *core.Worker, members []kmsg.JoinGroupResponseMember) error {
	req := kmsg.SyncGroupRequest{Group: c.plan.Name, MemberID: c.MemberID, Generation: c.Generation}
	if len(members) > 0 {
		c.seen["rebalance"]++
		balance, _, err := b.MemberBalancer(members)
		if err != nil {
			return err
		}
		req.GroupAssignment = balance.Balance(nil).IntoSyncAssignment()
	}
	resp, err := req.RequestWith(c.Context, c)
	if err != nil {
		return err
	} else if resp.ErrorCode != 0 {
		return c.groupError(resp.ErrorCode)
	}
	before := b.Latest.Active
	if _, err := b.ParseSyncAssignment(resp.MemberAssignment); err != nil {
		return err
	}
	c.mustJoin = slices.ContainsFunc(before, func(task core.TaskID) bool {
		return !slices.Contains(b.Latest.Active, task)
	})
	if record := c.recordVersion; record != nil {
		c.recordVersion = nil
		if err := record(); err != nil {
			return err
		}
	}
	return w.Assign(b.Latest)
}
