package sim

import (
	"slices"
	"time"
)

// finalWriteTime is how long producers continue after the nodes were restarted.
const finalWriteTime = 200 * time.Millisecond

// deleteAllRecords deletes all records before the nodes are restarted, if Params.DeleteAll is set.
// The restarted nodes then know the idempotent producers from the saved producer state alone. It
// returns false if the deletion takes too long.
func (r *run) deleteAllRecords() bool {
	if !r.params.DeleteAll {
		return true
	}
	left := len(r.admin.partitions)
	for _, t := range r.admin.partitions {
		r.admin.deleteRecordsBefore(t, -1, func() { left-- })
	}
	if !r.w.Run(r.w.now+phaseTimeout, maxEvents, func() bool { return left == 0 }) {
		return false
	}
	if slices.ContainsFunc(r.nodes, (*Node).RunsOnDamagedFiles) { // without its recovery point, only the manifest has the new start
		r.w.Run(r.w.now+manifestDelay, maxEvents, func() bool { return false })
	}
	return true
}

// finalWrites lets the producers continue in their old sessions, which the restarted nodes must
// still know. It returns false if requests remain without a response.
func (r *run) finalWrites() bool {
	r.stopped = false
	for _, p := range r.producers {
		for _, f := range p.partitions {
			f.idleUntil, f.resumed = 0, true
		}
		p.start()
	}
	if r.txns != nil {
		for _, p := range r.txns.producers {
			p.start()
		}
	}
	r.w.Run(r.w.now+finalWriteTime, maxEvents, func() bool { return false })
	r.stopped = true
	return r.w.Run(r.w.now+phaseTimeout, maxEvents, r.producersIdle)
}
