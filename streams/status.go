package streams

import (
	"slices"
	"sync"
	"sync/atomic"

	"odradek/streams/internal/core"
)

type (
	// TaskStatus describes a task: partition i of the topics that are processed together. It has
	// the fields Topic, Partition, Phase, Restored and Remaining (changelog offsets), Lag and
	// Unfilled (input offsets), Watermark, Buffered (bytes), and Counts.
	TaskStatus = core.TaskStatus
	// Counts has the numbers of Processed, Late, Null and Bad records, of Outliers, and of joins with
	// NewerRows.
	Counts = core.Counts
	// Phase is what an instance does with a task.
	Phase = core.Phase
)

// The phases of a task.
const (
	Waiting   = core.Waiting   // for the last transaction of the previous owner
	Restoring = core.Restoring // its state, from the changelogs
	Running   = core.Running
	Standby   = core.Standby // another instance runs it, and this one keeps a copy of its state
)

// Tasks returns the tasks of this instance. It may be called from any goroutine.
func (a *App) Tasks() []TaskStatus {
	status := a.current.status.Load()
	if status == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(status.Tasks), func(t TaskStatus) bool { return t.Phase == core.Unassigned })
}

// instanceView is what other goroutines see of a running application.
type instanceView struct {
	status atomic.Pointer[core.Status] // nil without a worker
	mu     sync.RWMutex                // held by queries, so that the disk stays open
	disk   core.Disk                   // nil unless the application runs
}

// attach reports whether the application was not running.
func (v *instanceView) attach(d core.Disk) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.disk != nil {
		return false
	}
	v.disk = d
	return true
}

func (v *instanceView) detach() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.disk = nil
	v.status.Store(nil)
}
