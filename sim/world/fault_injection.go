package world

import (
	"slices"
	"strings"
	"time"

	"odradek/faults"
)

// ScheduleFaults schedules all faults of a plan. Faults of nodes that do not exist are ignored.
func (w *World) ScheduleFaults(plan faults.Plan) {
	for _, f := range plan {
		if f.Kind == faults.Reset {
			w.resets[f.On] = append(w.resets[f.On], f.At)
			continue
		}
		if f.Kind == faults.Partition || f.Kind.OnLink() {
			w.afterUnlessHealed(f.At-w.now, func() {
				w.recordFault(f)
				w.afterUnlessHealed(f.Until-w.now, w.startNetworkFault(f))
			})
			continue
		}
		if f.On >= len(w.nodes) {
			continue
		}
		if f.Trigger != "" {
			w.afterUnlessHealed(f.At-w.now, func() { w.armed = append(w.armed, &armedFault{Fault: f}) })
			continue
		}
		n := w.nodes[f.On]
		if f.Kind.DamagesFiles() && f.File.Action == faults.Restore {
			w.afterUnlessHealed(f.File.CopiedAt-w.now, func() { n.backups[f.File.CopiedAt] = n.disk.backup() })
		}
		inject := func() { w.injectWhenAllowed(f, func() { n.injectFault(f) }) }
		if f.ByOp {
			n.faultsAtOp[f.Op] = append(n.faultsAtOp[f.Op], inject)
		} else {
			w.afterUnlessHealed(f.At-w.now, inject)
		}
	}
}

// afterUnlessHealed is like After, but f is not called if Heal was called before.
func (w *World) afterUnlessHealed(d time.Duration, f func()) {
	healings := w.healings
	w.After(d, func() {
		if w.healings == healings {
			f()
		}
	})
}

// injectWhenAllowed calls inject: at once, or, if the fault loses storage, as soon as AllowLoss
// permits it.
func (w *World) injectWhenAllowed(f faults.Fault, inject func()) {
	if f.LosesStorage() && !w.allowsLoss(f) {
		w.afterUnlessHealed(lossRetryInterval, func() { w.injectWhenAllowed(f, inject) })
		return
	}
	inject()
}

// allowsLoss reports whether a fault that loses storage may happen now.
func (w *World) allowsLoss(f faults.Fault) bool { return w.AllowLoss == nil || w.AllowLoss(f) }

// truncationDowntime is how long a node is down after a faults.Chop.
const truncationDowntime = 100 * time.Millisecond

const lossRetryInterval = 5 * time.Millisecond

// recordFault adds a fault that happens now to the trace, and reports it to OnFault and the
// Recorder.
func (w *World) recordFault(f faults.Fault) {
	w.trace.mix(uint64(w.now))
	w.trace.bytes([]byte(f.String()))
	if w.OnFault != nil {
		w.OnFault(f)
	}
	if w.Recorder != nil {
		w.Recorder.RecordFault(f)
	}
}

// injectFault carries out a fault of a node.
func (n *Node) injectFault(f faults.Fault) {
	n.hadDiskFailure = n.hadDiskFailure || mayStopNode(f)
	w := n.w
	w.recordFault(f)
	switch f.Kind {
	case faults.PowerCut:
		n.PowerCut()
		n.startAfter(f.Delay)
	case faults.Crash:
		n.Kill()
		n.startAfter(f.Delay)
	case faults.Stop:
		n.stopAndRestart(f.Delay, func() {})
	case faults.EIOSync, faults.EIOWrite, faults.EIORead, faults.EIO, faults.NoSpace:
		n.disk.FailNext(f.Kind)
	case faults.EIOLate:
		n.failsAfter = f.Delay
	case faults.FileLimit, faults.SpaceLimit:
		n.disk.limit(f)
		w.afterUnlessHealed(f.Until-w.now, func() { n.disk.SetLimits(linuxLimits) })
	case faults.DiskFull:
		n.changeFullFaults(1)
		w.afterUnlessHealed(f.Until-w.now, func() { n.changeFullFaults(-1) })
	case faults.DirFail, faults.DirFull, faults.DirHang:
		disk := n.disk
		disk.changeDirFaults(f, 1)
		w.afterUnlessHealed(f.Until-w.now, func() {
			disk.changeDirFaults(f, -1)
			n.endHangs()
		})
	case faults.DiskSlow:
		n.diskDelay += f.Delay
		w.afterUnlessHealed(f.Until-w.now, func() { n.diskDelay -= f.Delay })
	case faults.Lag, faults.LagMetadata:
		n.changeLag(f.Kind, f.Delay)
		w.afterUnlessHealed(f.Until-w.now, func() { n.changeLag(f.Kind, -f.Delay) })
	case faults.Fence:
		if w.Changer != nil {
			w.Changer.Fence(n, f.Delay)
		}
	case faults.Flip:
		n.disk.Flip(f.Bit, func(string) bool { return true })
	case faults.FlipIndex:
		n.disk.Flip(f.Bit, func(path string) bool { return strings.HasSuffix(path, ".index") })
	case faults.FlipRecord:
		w.HasFlippedOffset = w.HasFlippedOffset || n.disk.isInBaseOffset(f.Bit, isPartitionLog)
		n.disk.Flip(f.Bit, isPartitionLog)
		n.wasDamaged, w.HasFlippedRecords = true, true
	case faults.Clock:
		n.wallSkew += f.Delay
	case faults.Drift:
		n.setDrift(n.drift + f.Delay)
		w.afterUnlessHealed(f.Until-w.now, func() { n.setDrift(n.drift - f.Delay) })
	case faults.Wipe:
		n.Wipe()
		n.startAfter(f.Delay)
	case faults.WipeLogs:
		n.WipeLogs()
		n.startAfter(f.Delay)
	case faults.Chop:
		n.TruncateLog(f.Bit)
		n.startAfter(truncationDowntime)
	case faults.FileDamage, faults.CrashDamage, faults.StopDamage:
		n.injectFileDamage(f)
		n.Trigger(DamageTrigger)
	case faults.Pause:
		if p := n.process; p != nil {
			p.pauses++
			w.afterUnlessHealed(f.Until-w.now, func() { p.resume(1) })
		}
	}
}

// resume ends count faults that pause the process. When no pause is left, the process continues
// with everything that had to wait.
func (p *process) resume(count int) {
	p.pauses -= count
	if count == 0 || p.pauses > 0 || p.dead {
		return
	}
	w := p.node.w
	for _, b := range p.mailboxes {
		if b.paused {
			w.After(w.RandomDuration(0, 40*time.Microsecond), b.drainFunc)
		}
	}
	p.diskQueue.startReady()
	for _, e := range p.endpoints() {
		e.sendNext()
	}
}

// isPartitionLog reports whether a file holds records of a partition, not of the metadata log.
func isPartitionLog(path string) bool {
	return strings.HasSuffix(path, ".log") && !strings.Contains(path, "/__cluster_metadata")
}

// changeFullFaults changes the number of faults that make the disk full. They may overlap.
func (n *Node) changeFullFaults(change int) {
	n.fullFaults += change
	n.disk.SetFull(n.fullFaults > 0)
}

// stopAndRestart stops the process cleanly and starts the next one after the time down.
// meanwhile is called when the process has ended.
func (n *Node) stopAndRestart(down time.Duration, meanwhile func()) {
	if n.process == nil {
		return
	}
	n.Stop()
	p := n.process
	var watch func()
	watch = func() {
		if p.dead {
			meanwhile()
			n.startAfter(down)
			return
		}
		n.w.After(5*time.Millisecond, watch)
	}
	watch()
}

// Heal ends all faults, cancels the scheduled ones and starts all nodes that are down.
func (w *World) Heal() {
	w.healings++
	w.armed = nil
	w.endStalls()
	w.healNetwork()
	w.Store.FaultEvery, w.Store.Outage = 0, nil
	for _, n := range w.nodes {
		n.changeFullFaults(-n.fullFaults)
		n.disk.failures, n.failsAfter = nil, 0
		clear(n.disk.dirFaults)
		n.endHangs()
		n.disk.SetLimits(linuxLimits)
		n.diskDelay, n.recordLag, n.metadataLag = 0, 0, 0
		n.setDrift(0)
		if n.process != nil {
			n.process.resume(n.process.pauses)
		}
		clear(n.faultsAtOp)
		n.Start()
	}
	clear(w.resets)
}

// IsHealed reports whether Heal was called.
func (w *World) IsHealed() bool { return w.healings > 0 }

// mayStopNode reports whether a fault may take a log directory offline, and so stop its node. Damage to the files
// of a partition must not.
func mayStopNode(f faults.Fault) bool {
	if f.Kind.DamagesFiles() {
		return !f.File.Target.IsOfPartition()
	}
	return slices.Contains([]faults.Kind{
		faults.EIOSync, faults.EIOWrite, faults.EIORead, faults.EIO, faults.EIOLate, faults.DirFail, faults.DirHang,
	}, f.Kind)
}

// FromNow returns a plan with its times, operations and connection numbers shifted, so
// that it begins now.
func (w *World) FromNow(plan faults.Plan) faults.Plan {
	shifted := make(faults.Plan, len(plan))
	for i, f := range plan {
		f.At += w.now
		if f.Kind.HasEnd() {
			f.Until += w.now
		}
		if f.Kind.DamagesFiles() && f.File.Action == faults.Restore {
			f.File.CopiedAt += w.now
		}
		if f.Kind == faults.Reset {
			f.On += w.dialed
		}
		if f.ByOp && f.On < len(w.nodes) {
			f.At, f.Op = 0, f.Op+w.nodes[f.On].diskOps
		}
		shifted[i] = f
	}
	return shifted
}
