package fusedisk

import (
	"slices"
	"strings"
	"syscall"
)

// Fault makes operations fail or hang. A failed operation has no effect, except that a failed Sync loses data.
type Fault struct {
	Kinds Kind   // one or more, or AllKinds
	Path  string // only operations whose path contains this text
	Skip  int    // matching operations that succeed first
	Count int    // operations that it hits; 0: all, until it is removed

	// Err is the error, such as syscall.EIO. While a Fault has syscall.ENOSPC, the Disk reports no free space.
	Err syscall.Errno
	// Hang blocks the operation until the Fault is removed. Then it fails with Err, or succeeds if there is none.
	// Unlike on a real disk, a signal ends the wait, so that the process can be killed.
	Hang bool
}

// ActiveFault is a Fault that was injected.
type ActiveFault struct {
	fault        Fault
	disk         *Disk
	matches      int // protected by disk.mu
	hit, removed chan struct{}
}

// Inject activates a Fault.
func (d *Disk) Inject(fault Fault) *ActiveFault {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := &ActiveFault{fault: fault, disk: d, hit: make(chan struct{}), removed: make(chan struct{})}
	d.faults = append(d.faults, f)
	return f
}

// Hit returns a channel that is closed when the Fault hits its first operation.
func (f *ActiveFault) Hit() <-chan struct{} { return f.hit }

// Remove ends the Fault. Operations that hang continue.
func (f *ActiveFault) Remove() {
	f.disk.removeFaults(func(other *ActiveFault) bool { return other == f })
}

// Heal removes all faults.
func (d *Disk) Heal() { d.removeFaults(func(*ActiveFault) bool { return true }) }

func (d *Disk) removeFaults(match func(*ActiveFault) bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.faults {
		if match(f) {
			close(f.removed)
		}
	}
	d.faults = slices.DeleteFunc(d.faults, match)
}

// injectedError returns the error with which an operation must fail, or 0. The caller holds d.mu, which is released
// while the operation hangs.
func (d *Disk) injectedError(op Op, interrupted <-chan struct{}) syscall.Errno {
	for _, f := range d.faults {
		if f.fault.Kinds&op.Kind == 0 || !strings.Contains(op.Path, f.fault.Path) || f.isExhausted() {
			continue
		}
		f.matches++
		if f.matches <= f.fault.Skip {
			continue
		}
		if f.matches == f.fault.Skip+1 {
			close(f.hit)
		}
		if f.fault.Hang && !f.wait(interrupted) {
			return syscall.EINTR
		}
		return f.fault.Err
	}
	return 0
}

func (f *ActiveFault) isExhausted() bool {
	return f.fault.Count > 0 && f.matches >= f.fault.Skip+f.fault.Count
}

// wait releases disk.mu until the Fault is removed. It returns false if the operation is interrupted first.
func (f *ActiveFault) wait(interrupted <-chan struct{}) bool {
	f.disk.mu.Unlock()
	defer f.disk.mu.Lock()
	select {
	case <-f.removed:
		return true
	case <-interrupted:
		return false
	}
}

// isFull reports whether operations fail for lack of space. The caller holds d.mu.
func (d *Disk) isFull() bool {
	return slices.ContainsFunc(d.faults, func(f *ActiveFault) bool {
		return f.fault.Err == syscall.ENOSPC && f.matches >= f.fault.Skip && !f.isExhausted()
	})
}
