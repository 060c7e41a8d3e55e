package scale

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
)

// diskRate is the setting that limits the moves between the log directories of a broker.
const diskRate = "replica.alter.log.dirs.io.max.bytes.per.second"

// errDiskMoveEnded ends an execution when a broker has given up a move.
var errDiskMoveEnded = errors.New("a move between log directories was cancelled or has failed")

// ExecuteDisks carries out a plan. Options.MaxMoves counts for each broker. After an error the moves that have started
// go on, and the throttle stays. Even an empty plan removes the throttle of an earlier command.
func (c *Client) ExecuteDisks(ctx context.Context, plan *DiskPlan, o Options) error {
	var brokers []int32
	for _, d := range plan.Disks {
		brokers = append(brokers, d.Broker)
	}
	brokers = slices.Compact(brokers)
	if len(plan.Moves) == 0 {
		return c.finishDisks(ctx, brokers)
	}
	m := &diskMover{
		client: c, maxMoves: o.MaxMoves, brokers: brokers, left: map[int32][]*trackedMove{},
		total: Progress{Partitions: len(plan.Moves), Bytes: plan.Bytes()},
	}
	for _, move := range plan.Moves {
		m.left[move.Broker] = append(m.left[move.Broker], &trackedMove{DiskMove: move, bytesLeft: move.Bytes})
	}
	if err := c.setDiskRate(ctx, brokers, o.Rate); err != nil {
		return err
	}
	if err := c.runMover(ctx, m, o); err != nil {
		c.notifyf(`Replicas may go on moving between disks, so the throttle stays. "odradek cluster balance" ` +
			"removes it, with --execute or --cancel.")
		return err
	}
	return c.finishDisks(ctx, brokers)
}

// finishDisks removes the throttle, and confirms that the cordoned disks are empty. A plan may have missed a cordon or
// left a replica out, and the operator is about to take the disk away.
func (c *Client) finishDisks(ctx context.Context, brokers []int32) error {
	errs := []error{c.setDiskRate(ctx, brokers, 0)}
	storage := c.storage(ctx, brokers)
	for _, id := range brokers {
		for _, d := range storage[id].Dirs {
			switch {
			case !d.IsCordoned || d.Err != nil || storage[id].IsCordoned():
			case len(d.Replicas) == 0:
				c.notifyf("Broker %d has no replicas in the cordoned %s.", id, d.Path)
			default:
				errs = append(errs, fmt.Errorf("broker %d still has %d replicas in the cordoned %s, such as %s. "+
					"Keep the disk, and run the command again",
					id, len(d.Replicas), d.Path, admin.Sorted(d.Replicas)[0]))
			}
		}
	}
	return errors.Join(errs...)
}

// CancelDisks cancels all moves between log directories, and removes their throttle. It returns their number.
func (c *Client) CancelDisks(ctx context.Context) (int, error) {
	layout, err := c.Load(ctx)
	if err != nil {
		return 0, err
	}
	for _, id := range slices.DeleteFunc(layout.brokerIDs(), layout.IsUp) {
		c.notifyf("Broker %d does not respond. If replicas were moving between its disks, they go on when it runs. "+
			"Cancel again then.", id)
	}
	moves := layout.runningDiskMoves()
	for _, m := range moves {
		err := c.retry(ctx, func(ctx context.Context) error { return c.cancelDiskMove(ctx, m) })
		if err != nil {
			return 0, fmt.Errorf("cancel the move of %s to %s on broker %d: %w", m, m.To, m.Broker, err)
		}
	}
	return len(moves), c.setDiskRate(ctx, layout.brokersWithDisks(), 0)
}

// cancelDiskMove cancels a move unless it has ended. The same request would move the replica back then.
func (c *Client) cancelDiskMove(ctx context.Context, m DiskMove) error {
	s := c.storage(ctx, []int32{m.Broker}, m.partition())[m.Broker]
	if _, future := s.Locate(m.partition()); future == "" {
		return s.Err
	}
	return admin.MoveReplica(ctx, admin.Broker(c.kafka, m.Broker), m.partition(), m.From)
}

// setDiskRate sets the throttle of brokers in bytes per second; 0 removes it.
func (c *Client) setDiskRate(ctx context.Context, brokers []int32, rate int64) error {
	changes := admin.SetRates(brokers, rate, diskRate)
	if rate == 0 {
		for i, set := range changes {
			changes[i] = admin.ConfigChange{
				Kind: kmsg.ConfigResourceTypeBroker, Name: set.Name, Delete: []string{diskRate},
			}
		}
	}
	if err := c.retry(ctx, func(ctx context.Context) error { return c.alterConfigs(ctx, changes...) }); err != nil {
		return fmt.Errorf("change %s: %w", diskRate, err)
	}
	return nil
}

// diskMover starts the moves of a DiskPlan, a few on each broker at a time, and follows them to their end.
type diskMover struct {
	client   *Client
	maxMoves int
	brokers  []int32
	total    Progress
	left     map[int32][]*trackedMove // by broker; the first maxMoves run
	stopped  []int32                  // the brokers that have not responded in the last step
}

// trackedMove is a move that has not finished.
type trackedMove struct {
	DiskMove
	bytesLeft    int64
	missingSince time.Time // when the broker first showed neither the move nor its result; zero: it shows one
}

func (m *diskMover) unfinished() (n int) {
	for _, moves := range m.left {
		n += len(moves)
	}
	return n
}

func (m *diskMover) running(broker int32) []*trackedMove {
	return slices.Clone(m.left[broker][:min(len(m.left[broker]), m.maxMoves)])
}

// step removes the moves that have finished, and starts the next ones. It can be repeated after any error.
func (m *diskMover) step(ctx context.Context) error {
	var running []admin.Partition
	m.brokers = slices.DeleteFunc(m.brokers, func(id int32) bool { return len(m.left[id]) == 0 })
	for _, id := range m.brokers {
		for _, move := range m.running(id) {
			running = append(running, move.partition())
		}
	}
	storage := m.client.storage(ctx, m.brokers, running...)
	m.stopped = nil
	for _, id := range m.brokers {
		if storage[id].Err != nil {
			m.stopped = append(m.stopped, id)
			continue
		}
		for _, move := range m.running(id) {
			isDone, err := m.advance(ctx, move, storage[id])
			if err != nil {
				return fmt.Errorf("move %s to %s on broker %d: %w. The log of the broker may say more. "+
					"Run the command again for a new plan", move, move.To, id, err)
			}
			if isDone {
				m.left[id] = slices.DeleteFunc(m.left[id], func(x *trackedMove) bool { return x == move })
			}
		}
	}
	return nil
}

// advance starts a move, or notes how far it has come.
func (m *diskMover) advance(ctx context.Context, move *trackedMove, s admin.Storage) (isDone bool, _ error) {
	p := move.partition()
	current, future := s.Locate(p)
	switch {
	case future == move.To:
		at := slices.IndexFunc(s.Dirs, func(d admin.LogDir) bool { return d.Path == future })
		move.isStarted, move.missingSince = true, time.Time{}
		move.bytesLeft = s.Size(p) - s.Dirs[at].Replicas[p].Size
	case current == move.To && future == "":
		return true, nil
	case current == "" && !slices.ContainsFunc(s.Dirs, func(d admin.LogDir) bool { return d.Err != nil }):
		m.client.notifyf("Broker %d no longer has %s, so its move is left out.", move.Broker, p)
		return true, nil
	case !move.isStarted:
		return m.start(ctx, move)
	case move.missingSince.IsZero():
		move.missingSince = time.Now()
	case time.Since(move.missingSince) > m.client.lagTimeout:
		return false, errDiskMoveEnded
	}
	return false, nil
}

func (m *diskMover) start(ctx context.Context, move *trackedMove) (isDone bool, _ error) {
	err := admin.MoveReplica(ctx, m.client.kafka.Broker(int(move.Broker)), move.partition(), move.To)
	switch {
	case errors.Is(err, kerr.InvalidTopicException):
		m.client.notifyf("%s stays in %s of broker %d: its name is too long for a move. Reassign it to another broker.",
			move, move.From, move.Broker)
		return true, nil
	case errors.Is(err, kerr.KafkaStorageError):
		return false, fmt.Errorf("%w: a log directory is offline or full", errDiskMoveEnded)
	}
	move.isStarted = err == nil
	return false, err
}

// measure returns the progress as of the last step, without the remaining time.
func (m *diskMover) measure(context.Context) Progress {
	p := m.total
	p.Moved, p.Stopped = p.Partitions-m.unfinished(), m.stopped
	for _, moves := range m.left {
		for _, move := range moves {
			p.BytesLeft += move.bytesLeft
		}
	}
	return p
}
