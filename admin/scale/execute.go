package scale

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
)

// Options say how a plan is executed.
type Options struct {
	Rate     int64 // bytes per second that a broker sends for moves, and that it receives; 0: unlimited
	MaxMoves int   // partitions that are copied at a time; at least 1

	Interval   time.Duration // between two calls of OnProgress
	OnProgress func(Progress)
}

// ErrConflict ends an execution when a partition does not move as the plan says.
var ErrConflict = errors.New("another command has changed the assignment of replicas")

const (
	// outageTimeout is for how long an execution waits for a cluster that does not respond.
	outageTimeout = 5 * time.Minute

	// The pause between two steps doubles while nothing finishes.
	minStepPause = 20 * time.Millisecond
	maxStepPause = time.Second
)

// Execute carries out a plan, and makes the preferred replicas the leaders. When it returns, also after an error or the
// end of ctx, the throttles are removed, or else the operator was notified of them. Moves that have started go on.
func (c *Client) Execute(ctx context.Context, plan *Plan, o Options) error {
	throttle := newThrottle(c, plan.layout, o.Rate)
	m := newMover(c, plan, throttle, o.MaxMoves)
	err := c.runMover(ctx, m, o)
	if err == nil {
		c.awaitMetadata(ctx, m.last)
		err = c.retry(ctx, func(ctx context.Context) error { return c.electLeaders(ctx, plan) })
	}
	return errors.Join(err, throttle.release(context.WithoutCancel(ctx)))
}

// stepper is a mover or a diskMover.
type stepper interface {
	step(context.Context) error
	unfinished() int
	measure(context.Context) Progress
}

// runMover takes steps until all moves have finished.
func (c *Client) runMover(ctx context.Context, m stepper, o Options) error {
	var meter meter
	meter.add(time.Now(), m.measure(ctx))
	succeeded, reported := time.Now(), time.Now()
	for pause := minStepPause; ; pause = min(2*pause, maxStepPause) {
		before := m.unfinished()
		err := c.try(ctx, m.step)
		switch {
		case err == nil && m.unfinished() == 0:
			return nil
		case err == nil:
			succeeded = time.Now()
		case ctx.Err() != nil:
			return ctx.Err()
		case !isTransient(err) || time.Since(succeeded) > outageTimeout:
			return err
		}
		if time.Since(reported) >= o.Interval {
			reported = time.Now()
			progress := m.measure(ctx)
			progress.Err = err
			o.OnProgress(meter.add(reported, progress))
		}
		if m.unfinished() < before {
			pause = minStepPause
		}
		if err := admin.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// awaitMetadata gives all brokers the time to learn of the moves that have finished last. The next command may get its
// metadata from any of them.
func (c *Client) awaitMetadata(ctx context.Context, last map[admin.Partition][]int32) {
	if len(last) == 0 {
		return
	}
	c.await(ctx, func(ctx context.Context) bool {
		brokers, err := c.brokers(ctx)
		return err == nil && !slices.ContainsFunc(unfenced(brokers), func(id int32) bool {
			states, _, err := partitions(ctx, c.kafka.Broker(int(id)), admin.TopicsOf(admin.Sorted(last))...)
			return err == nil && slices.ContainsFunc(admin.Sorted(last), func(p admin.Partition) bool {
				state, exists := states[p]
				return exists && !slices.Equal(state.Replicas, last[p])
			})
		})
	})
}

// electLeaders elects the preferred leaders of the partitions that have moved; after a balance, of all.
func (c *Client) electLeaders(ctx context.Context, plan *Plan) error {
	if plan.IsEmpty() {
		return nil
	}
	states, _, err := partitions(ctx, c.kafka)
	if err != nil {
		return err
	}
	targets := plan.targets()
	maps.DeleteFunc(states, func(p admin.Partition, state partitionState) bool {
		return !needsElection(state) || (!plan.goal.Balance && targets[p] == nil)
	})
	failed := map[admin.Partition]error{}
	for some := range slices.Chunk(admin.Sorted(states), itemsPerRequest) {
		results, err := admin.ElectLeaders(ctx, c.kafka, kadm.ElectPreferredReplica, some)
		if err != nil {
			return fmt.Errorf("elect the preferred leaders: %w", err)
		}
		maps.Copy(failed, results.Failed)
	}
	if all := admin.Sorted(failed); len(all) > 0 {
		c.notifyf(`%d partitions did not get their preferred leader, such as %s (%s). `+
			`"odradek cluster balance --execute" tries again.`, len(all), all[0], admin.Message(failed[all[0]]))
	}
	return nil
}

// Cancel returns the partitions whose reassignment is selected to their old replicas, and removes the throttles unless
// other reassignments go on. It returns the number of partitions.
func (c *Client) Cancel(ctx context.Context, selects func(admin.Partition, admin.Reassignment) bool) (int, error) {
	layout, err := c.Load(ctx)
	if err != nil {
		return 0, err
	}
	cancelled := map[admin.Partition][]int32{} // the old replicas
	for isDone := false; !isDone && err == nil; {
		err = c.retry(ctx, func(ctx context.Context) error {
			moving, err := c.reassignments(ctx)
			if err != nil {
				return err
			}
			maps.DeleteFunc(moving, func(p admin.Partition, r admin.Reassignment) bool { return !selects(p, r) })
			isDone = len(moving) == 0
			for p, r := range moving {
				cancelled[p] = admin.OldReplicas(r)
			}
			return c.cancel(ctx, admin.Sorted(moving))
		})
	}
	if err == nil {
		c.awaitMetadata(ctx, cancelled)
	}
	throttle := newThrottle(c, layout, 0)
	throttle.isSet = true // a broker that was stopped may have kept its rate
	return len(cancelled), errors.Join(err, throttle.release(context.WithoutCancel(ctx)))
}

func (c *Client) cancel(ctx context.Context, all []admin.Partition) error {
	for some := range slices.Chunk(all, itemsPerRequest) {
		none := map[admin.Partition][]int32{}
		for _, p := range some {
			none[p] = nil
		}
		refused, err := admin.Reassign(ctx, c.kafka, none, true)
		if err != nil {
			return fmt.Errorf("cancel reassignments: %w", err)
		}
		for _, p := range admin.Sorted(refused) {
			if !errors.Is(refused[p], kerr.NoReassignmentInProgress) { // it has just finished
				return fmt.Errorf("cancel the move of %s: %w. Start its brokers, or let it finish", p, refused[p])
			}
		}
	}
	return nil
}
