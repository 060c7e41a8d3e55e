package inprocess

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// ChaosLength is the length of a round of chaos.
const ChaosLength = 10 * time.Second

// Chaos logs the plan of a round of chaos, and carries it out like Inject. over is closed after ChaosLength, or
// earlier after Heal. All its faults end with it, also those that wait for a request.
func (c *Cluster) Chaos(seed, round uint64) (over <-chan struct{}) {
	plan := drawChaos(seed, round, len(c.nodes))
	name := fmt.Sprint("seed ", seed)
	if round > 0 {
		name += fmt.Sprint(", round ", round+1)
	}
	c.cfg.Log(fmt.Sprintf("# chaos of %s. The plan repeats; the timing of the application does not.\n%s",
		name, strings.TrimSuffix(plan.String(), "\n")))
	c.mu.Lock()
	ctx, cancel := context.WithTimeout(c.epoch.ctx, ChaosLength)
	p := c.newPlayer(ctx)
	c.lastChaos = p.start
	c.mu.Unlock()
	p.report(p.play(plan, func() {
		<-ctx.Done()
		cancel()
	}))
	return p.over
}
