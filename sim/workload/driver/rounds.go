package driver

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
)

// playRounds plays all rounds, and the last gaps.
func (d *Driver) playRounds() error {
	quiet := workload.RoundParams{Gap: workload.LastGap, Quiet: 500 * time.Millisecond}
	last := slices.Repeat([]workload.RoundParams{quiet}, workload.LastGaps)
	for _, r := range slices.Concat(d.env.Params.Long.Rounds, last) {
		if err := d.playRound(r); err != nil {
			return fmt.Errorf("after a gap of %v, %w", r.Gap, err)
		}
	}
	return nil
}

func (d *Driver) playRound(r workload.RoundParams) error {
	plan, err := faults.Parse(r.Faults)
	if err != nil {
		return err
	}
	d.env.History.Annotate(d.env.Now(), checker.Fault, fmt.Sprintf("all nodes and clients are suspended for %v", r.Gap))
	d.env.World.Suspend(r.Gap)
	d.env.World.RunFor(r.Quiet)
	d.env.World.ScheduleFaults(d.env.World.FromNow(plan))
	if r.Traffic > 0 {
		d.writeFor(r.Traffic)
	}
	d.env.History.Annotate(d.env.Now(), checker.Heal, "")
	d.env.World.Heal()
	if err := d.WaitIdle(); err != nil {
		return err
	}
	if !d.env.World.RunUntil(client.SetupTimeout, d.env.World.AllUp) {
		return errors.New("not all nodes started again")
	}
	return d.WaitInSync()
}
