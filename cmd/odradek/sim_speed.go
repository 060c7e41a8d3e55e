package main

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/sweep"
)

// speedLoads are the loads with which the simulator's speed is measured. Each takes a few
// seconds.
var speedLoads = []struct {
	name string
	k    campaign.Params
}{{"light", campaign.LightLoad(10 * time.Minute)}, {"heavy", campaign.HeavyLoad(10 * time.Second)}}

// relaxGC makes garbage collections rare, unless GOGC or GOMEMLIMIT are set. A simulated cluster
// has a small live heap and allocates much. From 512 MiB on the memory limit triggers
// collections.
func relaxGC() {
	runtime.MemProfileRate = 0
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(1000)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(512 << 20)
	}
}

// measureSpeed prints how fast a simulated cluster runs on one core, without and with the
// invariants on the nodes' state.
func (c *simCmd) measureSpeed(o sim.RunOptions) error {
	runtime.GOMAXPROCS(1)
	fmt.Printf("%-8s %-10s %12s %12s %12s %12s\n", "load", "invariants", "simulated s", "core s", "sim s/s", "events/s")
	for _, load := range speedLoads {
		if c.Speed != load.name && c.Speed != "all" {
			continue
		}
		for _, withInvariants := range []bool{false, true} {
			run, invariants := o, "on"
			run.Params, run.Plan = &load.k, (faults.Plan{})
			if !withInvariants {
				run.NewInspector, invariants = nil, "off"
			}
			start := sweep.CPUTime()
			v := sim.Run(0, run)
			if v.Outcome != sim.Passed {
				return fmt.Errorf("%s load: %v: %s", load.name, v.Outcome, v.Reason)
			}
			spent := (sweep.CPUTime() - start).Seconds()
			fmt.Printf("%-8s %-10s %12.1f %12.2f %12.0f %12.0f\n", load.name, invariants, v.VirtualTime.Seconds(),
				spent, v.VirtualTime.Seconds()/spent, float64(v.Events)/spent)
		}
	}
	return nil
}
