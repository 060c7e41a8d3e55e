package main

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"time"
)

// heapReserve is the number of bytes that a node may allocate between two garbage collections, in
// addition to the size of its live heap. Records are in the page cache, so that heap is often only
// 10 MB. At 3,000 transactions per second the reserve lowers the collections from 13 to 4 per second.
const heapReserve = 32 << 20

// reserveHeap makes garbage collections rarer while its result is kept alive, unless the operator has
// configured them. The result is never read or written, so the system gives it no memory.
func reserveHeap() []byte {
	if isGCConfigured() {
		return nil
	}
	return make([]byte, heapReserve)
}

// isGCConfigured reports whether the operator has configured the garbage collector.
func isGCConfigured() bool { return os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" }

// A node is idle if it allocates less than idleBytes in an idlePeriod.
const (
	idlePeriod = 5 * time.Second
	idleBytes  = 1 << 20
)

// releaseIdleHeap returns garbage and unused buffers to the system whenever a load has ended, unless the operator has
// configured the garbage collector. The runtime would keep them for minutes. It returns when ctx ends.
func releaseIdleHeap(ctx context.Context) {
	if isGCConfigured() {
		return
	}
	ticks := time.Tick(idlePeriod)
	start := readRuntimeMetrics()["allocated_bytes"]
	load := loadDetector{allocated: start, atLastEnd: start}
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
		}
		if load.hasEnded(readRuntimeMetrics()["allocated_bytes"]) {
			runtime.GC() // pools keep their buffers through one collection
			debug.FreeOSMemory()
		}
	}
}

// loadDetector finds the end of a load in the number of bytes that the process has allocated.
type loadDetector struct{ allocated, atLastEnd uint64 }

// hasEnded is called after each idlePeriod. It reports whether the node is idle, and has allocated at least
// heapReserve since the last such report. So an idle node does not collect garbage again and again.
func (d *loadDetector) hasEnded(allocated uint64) bool {
	isIdle := allocated-d.allocated < idleBytes
	d.allocated = allocated
	if !isIdle || allocated-d.atLastEnd < heapReserve {
		return false
	}
	d.atLastEnd = allocated
	return true
}
