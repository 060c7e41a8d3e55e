package inprocess

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"odradek/faults"
	"odradek/kafkatest/internal/proxy"
)

// epoch has the faults since the last Heal.
type epoch struct {
	ctx    context.Context // of its plans
	cancel context.CancelFunc
	plans  []<-chan struct{} // each closed when the plan is over
	undo   []func()          // of partitions and interceptions
}

func newEpoch() *epoch {
	ctx, cancel := context.WithCancel(context.Background())
	return &epoch{ctx: ctx, cancel: cancel}
}

// endEpoch ends all plans, partitions and interceptions.
func (c *Cluster) endEpoch() {
	c.mu.Lock()
	c.epoch.cancel()
	c.mu.Unlock()
	c.awaitPlans(context.Background())
	c.mu.Lock()
	defer c.mu.Unlock()
	c.epoch.cancel()
	for _, undo := range c.epoch.undo {
		undo()
	}
	c.epoch = newEpoch()
}

// awaitPlans waits until the plans that have begun are over, or ctx is done.
func (c *Cluster) awaitPlans(ctx context.Context) {
	c.mu.Lock()
	plans := c.epoch.plans
	c.mu.Unlock()
	for _, over := range plans {
		select {
		case <-over:
		case <-ctx.Done():
		}
	}
}

// EndFaults ends all plans and faults, and starts the nodes that are down.
func (c *Cluster) EndFaults() (err error) {
	c.endEpoch()
	for id := range c.nodes {
		c.Resume(id)
		err = errors.Join(err, c.Restart(id))
	}
	return err
}

// Heal calls EndFaults, and waits until the cluster is healthy.
func (c *Cluster) Heal(ctx context.Context) error {
	err := c.EndFaults()
	if err != nil {
		return err
	}
	return c.AwaitHealthy(ctx)
}

// Inject carries out a plan in the background. Its times count from now. The faults at time 0 have begun when
// Inject returns. over is closed when all have ended; a fault of a request, or one with a trigger, waits
// beyond that until Heal.
func (c *Cluster) Inject(plan faults.Plan) (over <-chan struct{}, _ error) {
	if len(plan) == 0 {
		return nil, errors.New("the plan has no fault; an example is: at 0s node 1 crash 5s")
	}
	for _, f := range plan {
		if err := c.checkFault(f); err != nil {
			return nil, fmt.Errorf("%q: %w", f, err)
		}
	}
	c.mu.Lock()
	p := c.newPlayer(c.epoch.ctx)
	c.mu.Unlock()
	return p.over, p.play(plan, func() {})
}

// checkFault returns an error if the cluster cannot carry out a fault.
func (c *Cluster) checkFault(f faults.Fault) error {
	if f.ByOp {
		return errors.New("only the simulator has faults at disk operations; give a time")
	}
	if f.Trigger != "" {
		_, err := parseTrigger(f.Trigger)
		if err != nil {
			return err
		}
	}
	switch f.Kind {
	case faults.Crash, faults.PowerCut, faults.Stop, faults.Pause, faults.Lag:
		return c.CheckNode(max(f.On, 0)) // it is negative for "any" and "all"
	case faults.Block:
		return c.CheckNode(max(f.On, f.To))
	case faults.Partition:
		return c.CheckNode(slices.Max(f.Groups.Sides()))
	case faults.FailRequest, faults.DropResponse, faults.DelayRequests:
		_, _, err := parseInterception(f)
		return err
	}
	if f.Kind.IsForApplications() {
		return nil
	}
	return fmt.Errorf("only the simulator has %v; use crash, power-cut, stop, pause, lag, partition, block, "+
		"move-leader, move-coordinator, move-txn-coordinator, rebalance, add-member, abort, kill, fail, delay or "+
		"drop-response", f.Kind)
}

// player carries out one plan. When ctx is done, its faults end at once.
type player struct {
	*Cluster
	ctx    context.Context
	start  time.Time
	active sync.WaitGroup // faults that have not ended
	over   chan struct{}
}

// newPlayer returns a player whose method play has to be called. The caller holds c.mu.
func (c *Cluster) newPlayer(ctx context.Context) *player {
	p := &player{Cluster: c, ctx: ctx, start: time.Now(), over: make(chan struct{})}
	c.epoch.plans = append(slices.DeleteFunc(slices.Clone(c.epoch.plans), isClosed), p.over)
	return p
}

// play begins the faults at time 0 and returns their errors. It leaves the others to a goroutine, which calls finish
// after their end.
func (p *player) play(plan faults.Plan, finish func()) (err error) {
	plan = slices.SortedStableFunc(slices.Values(plan), func(a, b faults.Fault) int { return cmp.Compare(a.At, b.At) })
	for ; len(plan) > 0 && plan[0].At == 0; plan = plan[1:] {
		err = errors.Join(err, p.begin(plan[0]))
	}
	go func() {
		defer close(p.over)
		defer finish()
		defer p.active.Wait()
		for _, f := range plan {
			if !sleep(p.ctx, f.At-time.Since(p.start)) {
				return
			}
			if f.Trigger == "" && (f.Kind == faults.Stop || isAdministered(f.Kind)) {
				p.active.Go(func() { p.report(p.begin(f)) }) // these take time
			} else {
				p.report(p.begin(f))
			}
		}
	}()
	return err
}

func (p *player) report(err error) {
	if err != nil {
		p.cfg.OnError(err)
	}
}

// begin begins a fault, or lets it wait for its trigger.
func (p *player) begin(f faults.Fault) error {
	a := p.attempts.add(f)
	if f.Trigger != "" {
		return p.arm(f, a)
	}
	return p.cause(f, f.String(), a)
}

// cause causes a fault, and arranges its end. text is for the history.
func (p *player) cause(f faults.Fault, text string, a *attempt) error {
	switch f.Kind {
	case faults.FailRequest, faults.DropResponse:
		return p.interceptUntil(p.ctx, f, a.markHit)
	case faults.KillApplication:
		p.killApplications(text, a)
		return nil
	}
	p.Record(text)
	if p.affectsClients(f) {
		a.markHit()
	}
	restart := func() { p.report(p.Restart(f.On)) }
	switch f.Kind {
	case faults.Crash:
		p.Kill(f.On)
		p.endAfter(f.Delay, restart)
	case faults.PowerCut:
		p.PowerCut(f.On)
		p.endAfter(f.Delay, restart)
	case faults.Stop:
		p.Stop(f.On)
		p.endAfter(f.Delay, restart)
	case faults.Pause:
		p.endAfter(f.Until-f.At, p.Pause(f.On))
	case faults.Lag:
		p.endAfter(f.Until-f.At, p.lag(f.On, f.Delay))
	case faults.Partition:
		p.endAfter(f.Until-f.At, p.Block(f.Groups.Separate))
	case faults.Block:
		p.endAfter(f.Until-f.At, p.Block(func(from, to int) bool { return from == f.On && to == f.To }))
	case faults.DelayRequests:
		return p.delayRequests(f, a)
	case faults.AddMember: // it needs the next heartbeats of the other members, so a trigger must not wait for it
		p.active.Go(func() { p.report(p.administer(f, a)) })
	default:
		return p.administer(f, a)
	}
	return nil
}

func (p *player) endAfter(d time.Duration, end func()) {
	p.active.Go(func() {
		sleep(p.ctx, d)
		end()
	})
}

func (p *player) delayRequests(f faults.Fault, a *attempt) error {
	api, err := parseAPI(f.Name)
	if err != nil {
		return err
	}
	start, end := time.Now(), p.proxy.Delay(api, f.Delay)
	p.endAfter(f.Until-f.At, func() {
		end()
		if !p.proxy.LastRequest(proxy.AnyNode, api).Before(start) {
			a.markHit()
		}
	})
	return nil
}
