package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"odradek/internal/attackcluster"
	"odradek/sim/hostile"
	"odradek/sim/hostile/simulated"
)

// Flags of the second act.
var (
	scenes      = flag.String("scenes", "0,1,2,3,4,5,6,7,8", "act 2: the scenes of each seed that are played")
	stay        = flag.Duration("stay", 0, "act 2: how long the tenant stays; default: 45 s, or simulated 3 min")
	timeout     = flag.Duration("timeout", 20*time.Second, "act 2: how long other users wait for a request")
	maxMemory   = flag.Int64("max-memory", 512, "act 2: additional memory of a node in MiB; a quarter may remain")
	hasDefaults = flag.Bool("defaults", false, "act 2: the nodes have the default limits and upload intervals")
)

func moreSettings() map[string]string {
	if *hasDefaults {
		return nil
	}
	return hostile.ShortRunSettings()
}

// runSecondAct plays one seed, and returns a summary. Even seeds have one node, and odd ones three.
func runSecondAct(seed uint64) (summary string, err error) {
	o := hostile.TenantOptions{
		Seed: seed, MaxBytes: *maxBytes, MaxMemory: *maxMemory << 20, MaxRemaining: *maxMemory << 20 / 4,
		Stay: *stay, Timeout: *timeout,
		OnPhase: func(p hostile.Phase) { printProgress("seed %d: %s", seed, p) },
	}
	if *hasDefaults {
		o.MaxRemaining = o.MaxMemory // the tenant's parts of the shared limits are that large
	}
	if o.MaxBytes == 0 {
		o.MaxBytes = hostile.MaxTenantBytes >> (seed & 2) // with smaller batches its quota lets it do more
	}
	for text := range strings.SplitSeq(*scenes, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 0 {
			exitWithUsage("-scenes %s: give numbers, separated by commas", *scenes)
		}
		o.Scenes = append(o.Scenes, n)
	}
	play, size := playWithProcesses, 1+2*int(seed%2)
	if *isSimulated {
		play = playSimulated
	}
	report, err := play(size, o)
	if *isVerbose && err == nil {
		fmt.Println(strings.Join(report.Scenes, "\n"))
	}
	return report.String(), err
}

func playSimulated(size int, o hostile.TenantOptions) (hostile.TenantReport, error) {
	cluster := simulated.NewForTenant(o.Seed, size, moreSettings())
	defer cluster.Close()
	if *isVerbose {
		cluster.LogTo(os.Stdout)
	}
	o.Stay = cmp.Or(o.Stay, 3*time.Minute)
	o.MaxMemory /= 2 // it counts no garbage
	return hostile.RunTenant(cluster, o)
}

func playWithProcesses(size int, o hostile.TenantOptions) (hostile.TenantReport, error) {
	cluster, err := attackcluster.StartForTenant(*binary, "", size, moreSettings())
	if err != nil {
		return hostile.TenantReport{}, err
	}
	o.Stay = cmp.Or(o.Stay, 45*time.Second)
	profiled := &profiledCluster{Cluster: cluster}
	report, err := hostile.RunTenant(profiled, o)
	err = errors.Join(err, profiled.err, cluster.CheckLogs())
	return report, errors.Join(err, cluster.Close(err != nil))
}

// profiledCluster saves heap profiles when the memory of the nodes is measured.
type profiledCluster struct {
	*attackcluster.Cluster
	peak int64 // at the last profile
	err  error
}

// PeakBytes implements hostile.MeteredCluster.
func (c *profiledCluster) PeakBytes() int64 {
	const step = 32 << 20
	peak := c.Cluster.PeakBytes()
	if peak > c.peak+step {
		c.peak, c.err = peak, errors.Join(c.err, c.SaveProfiles("peak.pprof"))
	}
	return peak
}

// LiveBytes implements hostile.MeteredCluster.
func (c *profiledCluster) LiveBytes() int64 {
	live := c.Cluster.LiveBytes()
	c.err = errors.Join(c.err, c.SaveProfiles("last.pprof"))
	return live
}
