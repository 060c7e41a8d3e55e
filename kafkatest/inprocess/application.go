package inprocess

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/faults"
)

const (
	restartDelay   = time.Second      // after an application has failed
	killTimeout    = 5 * time.Second  // until a killed application has to return
	cleanUpTimeout = 15 * time.Second // for its members and transactions; a coordinator may be down for long
)

// instance is one call of an application.
type instance struct {
	cancel   context.CancelFunc
	returned chan struct{}
	restart  <-chan struct{} // nil: not killed; closed when it may be called again. Cluster.mu protects the field
}

// Supervise calls an application until ctx is done, or it returns nil by itself. It calls it again a second after
// an error, and at once after a fault has killed it.
func (c *Cluster) Supervise(ctx context.Context, application func(context.Context) error) {
	c.prepareGroups(ctx)
	for ctx.Err() == nil {
		restart, err := c.runInstance(ctx, application)
		switch {
		case restart != nil:
			<-restart
		case err == nil || ctx.Err() != nil:
			return
		default:
			c.cfg.Log("the application failed and is restarted: " + err.Error())
			failed := time.Now()
			if c.isAloneInChaos() {
				c.expireSessions(ctx)
			}
			sleep(ctx, restartDelay-time.Since(failed))
		}
	}
}

// isAloneInChaos reports whether no other application runs, and a round of chaos has not ended long ago. Otherwise
// expireSessions would be a fault that the test has not requested.
func (c *Cluster) isAloneInChaos() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.instances) == 0 && time.Since(c.lastChaos) < 2*ChaosLength
}

// prepareGroups lets the cluster create the topic of the group coordinators. Otherwise the first request of a group
// fails, and some clients wait for five seconds then.
func (c *Cluster) prepareGroups(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	_, _ = c.Coordinator(ctx, GroupCoordinator, "any") // after an error, the application has to wait
}

func (c *Cluster) runInstance(
	ctx context.Context, application func(context.Context) error,
) (restart <-chan struct{}, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	i := &instance{cancel: cancel, returned: make(chan struct{})}
	c.mu.Lock()
	c.instances[i] = struct{}{}
	c.mu.Unlock()
	defer close(i.returned)
	err := application(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.instances, i)
	return i.restart, err
}

// killApplications has the effect of kill -9 on all supervised applications. A goroutine cannot be killed, so their
// contexts are cancelled, and no write or commit is carried out until they have returned. They are killed together,
// because their connections look alike.
func (p *player) killApplications(text string, a *attempt) {
	restart := make(chan struct{})
	p.mu.Lock()
	killed := slices.Collect(maps.Keys(p.instances))
	for _, i := range killed {
		i.restart = restart
	}
	clear(p.instances)
	p.mu.Unlock()
	if len(killed) == 0 {
		return
	}
	p.Record(text)
	a.markHit()
	allowWrites := p.proxy.RefuseWrites()
	for _, i := range killed {
		i.cancel()
	}
	p.active.Go(func() {
		defer close(restart)
		isKilled := haveReturned(killed)
		allowWrites()
		if isKilled {
			ctx, cancel := context.WithTimeout(context.Background(), killTimeout) // the end of the plan waits for it
			defer cancel()
			p.expireSessions(ctx)
			return
		}
		p.cfg.Log(fmt.Sprintf("not completed: %s: the application has not returned %v after its context was "+
			"cancelled, and may write again", text, killTimeout))
	})
}

// expireSessions removes the members and aborts the transactions of applications that have ended. That only saves the
// time until they time out, so errors do not matter.
func (c *Cluster) expireSessions(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, cleanUpTimeout)
	defer cancel()
	if c.wasUsed(movedAPIs[faults.MoveCoordinator]...) {
		_, _ = c.rebalanceAll(ctx)
	}
	if c.wasUsed(movedAPIs[faults.MoveTxnCoordinator]...) {
		_, _ = c.abortTransactions(ctx, faults.All)
	}
}

// haveReturned waits for instances, and reports whether all have returned within killTimeout.
func haveReturned(instances []*instance) bool {
	timeout := time.After(killTimeout)
	for _, i := range instances {
		select {
		case <-i.returned:
		case <-timeout:
			return false
		}
	}
	return true
}
