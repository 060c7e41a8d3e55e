package simulated

import (
	"runtime"
	"runtime/metrics"
	"time"

	"odradek/sim/hostile"
)

// heapMeter follows the heap of this process, which all nodes share. Nothing else may run in the process.
type heapMeter struct {
	sample [1]metrics.Sample
	live   int64 // bytes after the last collection that was seen
	peak   int64 // the largest result of Cluster.nodeBytes
}

func (h *heapMeter) read(metric string) int64 {
	h.sample[0].Name = metric
	metrics.Read(h.sample[:])
	return int64(h.sample[0].Value.Uint64())
}

// Now implements hostile.MeteredCluster.
func (c *Cluster) Now() time.Time { return time.UnixMilli(c.world.WallClock()) }

// Sleep implements hostile.MeteredCluster. Long jobs take little virtual time, so it watches the heap meanwhile.
func (c *Cluster) Sleep(d time.Duration) {
	const interval = 16 // events
	c.await(d, func() bool {
		if c.heap.peak > 0 && c.world.Events()%interval == 0 {
			c.PeakBytes()
		}
		return false
	})
}

// Work implements hostile.MeteredCluster.
func (c *Cluster) Work() hostile.Work {
	return hostile.Work{Steps: int64(c.world.Steps()), Allocated: c.heap.read("/gc/heap/allocs:bytes")}
}

// PeakBytes implements hostile.MeteredCluster. It knows the heap only at the times of garbage collections.
func (c *Cluster) PeakBytes() int64 {
	if live := c.heap.read("/gc/heap/live:bytes"); live != c.heap.live {
		c.heap.live, c.heap.peak = live, max(c.heap.peak, c.nodeBytes(live))
	}
	return c.heap.peak
}

// LiveBytes implements hostile.MeteredCluster.
func (c *Cluster) LiveBytes() int64 {
	runtime.GC()
	runtime.GC() // the first one has only aged the contents of pools
	return c.nodeBytes(c.heap.read("/gc/heap/live:bytes"))
}

// nodeBytes returns the average memory of a node, given that of the process. Disks and the store do not count.
func (c *Cluster) nodeBytes(heap int64) int64 {
	for _, n := range c.world.Nodes() {
		heap -= n.Disk().MemoryBytes()
	}
	for _, key := range c.world.Store.Keys("") {
		object, _ := c.world.Store.Object(key)
		heap -= int64(cap(object))
	}
	return max(1, heap/int64(c.Nodes()))
}
