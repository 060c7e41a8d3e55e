package attackcluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"odradek/sim/hostile"
	"odradek/torture/local"
)

// Now implements hostile.MeteredCluster.
func (c *Cluster) Now() time.Time { return time.Now() }

// Sleep implements hostile.MeteredCluster.
func (c *Cluster) Sleep(d time.Duration) { time.Sleep(d) }

// Work implements hostile.MeteredCluster. A node that has ended counts as 0, and is reported by Err.
func (c *Cluster) Work() (sum hostile.Work) {
	for _, n := range c.nodes.Nodes {
		sum.CPU += cpuTime(n.Pid())
		sum.Allocated += runtimeMetric(n, "allocated_bytes")
	}
	return sum
}

// PeakBytes implements hostile.MeteredCluster. It returns resident memory, as it was at most a moment ago.
func (c *Cluster) PeakBytes() int64 {
	if time.Since(c.peakTime) < 200*time.Millisecond {
		return c.peak
	}
	c.peakTime = time.Now()
	for _, n := range c.nodes.Nodes {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.Pid()))
		if _, rest, isKnown := strings.Cut(string(status), "VmHWM:"); isKnown {
			kibibytes, _ := strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
			c.peak = max(c.peak, kibibytes<<10)
		}
	}
	return c.peak
}

// LiveBytes implements hostile.MeteredCluster.
func (c *Cluster) LiveBytes() (largest int64) {
	for _, n := range c.nodes.Nodes {
		debugPage(n, "pprof/heap?gc=1") // it only ages the contents of pools
		debugPage(n, "pprof/heap?gc=1")
		largest = max(largest, runtimeMetric(n, "live_bytes"))
	}
	return largest
}

// SaveProfiles writes the heap profile of each node into a file of its directory. It is that of the last garbage
// collection, and also shows what the node has allocated until then.
func (c *Cluster) SaveProfiles(name string) (err error) {
	for _, n := range c.nodes.Nodes {
		profile := debugPage(n, "pprof/heap")
		err = errors.Join(err, os.WriteFile(filepath.Join(filepath.Dir(n.Log), name), profile, 0o644))
	}
	return err
}

// cpuTime returns the user and system time of a process on Linux, or 0.
func cpuTime(pid int) (sum time.Duration) {
	const userField, tick = 11, 10 * time.Millisecond // after the name of the command; see proc(5)
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, isKnown := strings.Cut(string(stat), ") ")
	if !isKnown {
		return 0
	}
	for _, field := range strings.Fields(rest)[userField:][:2] {
		ticks, _ := strconv.Atoi(field)
		sum += time.Duration(ticks) * tick
	}
	return sum
}

// runtimeMetric returns a value of /debug/cost, or 0 if the node has ended.
func runtimeMetric(n *local.Node, name string) int64 {
	var metrics map[string]int64
	_ = json.Unmarshal(debugPage(n, "cost"), &metrics)
	return metrics[name]
}

// debugPage returns a page below /debug, or nil if the node has ended.
func debugPage(n *local.Node, name string) []byte {
	resp, err := http.Get("http://" + n.Debug + "/debug/" + name)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	page, _ := io.ReadAll(resp.Body)
	return page
}
