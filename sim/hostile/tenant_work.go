package hostile

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"odradek/node/config"
)

// MeteredCluster is a Cluster that has a clock, and measures its nodes.
type MeteredCluster interface {
	Cluster
	Now() time.Time
	Sleep(time.Duration)
	// Work returns the work of all nodes since their start.
	Work() Work
	// PeakBytes returns the most memory that a node has used since its start.
	PeakBytes() int64
	// LiveBytes collects the garbage, and returns the largest heap of a node.
	LiveBytes() int64
}

// Work is what nodes have done. A cluster leaves out what it cannot measure.
type Work struct {
	CPU       time.Duration
	Steps     int64
	Allocated int64 // bytes, including garbage
}

// TenantSettings returns the Settings for the second act, which let the tenant use every feature.
func TenantSettings(nodes int, storeURL string) map[string]string {
	all := Settings(nodes)
	delete(all, "offsets.retention.check.interval.ms") // each check visits all groups
	maps.Copy(all, map[string]string{
		"share.coordinator.state.topic.replication.factor": fmt.Sprint(nodes),
		"share.coordinator.state.topic.min.isr":            "1",
		"errors.deadletterqueue.topic.name.prefix":         OwnPrefix,
		"odradek.remote.url":                               storeURL,
	})
	return all
}

// ShortRunSettings returns further settings, with which a tenant reaches uploads and shared limits within its stay.
// Each limit has an eighth of its default.
func ShortRunSettings() map[string]string {
	all := map[string]string{
		"odradek.remote.upload.interval.ms":   "10000",
		"remote.log.manager.task.interval.ms": "15000",
	}
	for _, k := range config.BrokerKeys() {
		if strings.HasPrefix(k.Name, "odradek.limit.") && strings.HasSuffix(k.Name, ".bytes") && k.Default != nil {
			bytes, _ := strconv.ParseInt(*k.Default, 10, 64)
			all[k.Name] = fmt.Sprint(bytes / 8)
		}
	}
	return all
}

// What a node may do for a tenant that has left, beyond twice its normal work.
const (
	tenantCores     = 0.05 // also the tenant's quota
	tenantSteps     = 200  // in a second
	tenantAllocated = 2 << 20
)

// workRate is the Work of one second.
type workRate struct{ cores, steps, allocated float64 }

func rateOf(before, after Work, d time.Duration) workRate {
	return workRate{
		cores:     float64(after.CPU-before.CPU) / float64(d),
		steps:     float64(after.Steps-before.Steps) / d.Seconds(),
		allocated: float64(after.Allocated-before.Allocated) / d.Seconds(),
	}
}

// exceeds reports whether a rate is clearly above the normal one.
func (w workRate) exceeds(normal workRate, nodes int) bool {
	n := float64(nodes)
	return w.cores > 2*normal.cores+n*tenantCores || w.steps > 2*normal.steps+n*tenantSteps ||
		w.allocated > 2*normal.allocated+n*tenantAllocated
}

func (w workRate) String() string {
	allocated := fmt.Sprintf("%.1f MiB/s allocated", w.allocated/(1<<20))
	if w.steps > 0 {
		return fmt.Sprintf("%.0f steps/s, %s", w.steps, allocated)
	}
	return fmt.Sprintf("%.0f %% of a core, %s", 100*w.cores, allocated)
}
