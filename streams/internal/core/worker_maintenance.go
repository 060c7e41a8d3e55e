package core

import (
	"slices"
	"time"
)

// maintain does the work that is not caused by records.
func (w *Worker) maintain() error {
	if w.since(w.lastMaintenance) < maintenanceInterval {
		return nil
	}
	w.lastMaintenance = w.Host.Now()
	w.purge()
	for id, t := range w.tasks {
		isWarmingUp := slices.Contains(w.assignment.WarmUp, TaskID(id))
		if isWarmingUp && t.isCaughtUp() {
			w.Client.Rebalance()
		}
		if isWarmingUp || t.phase == Waiting || t.phase == Restoring {
			t.logProgress()
		}
	}
	for _, s := range w.states() {
		if err := s.maintain(); err != nil {
			return err
		}
	}
	return nil
}

func (t *Task) isCaughtUp() bool { return t.phase == Standby && t.remaining() <= acceptableLag }

// purge deletes the records of repartition topics whose processing is committed.
func (w *Worker) purge() {
	offsets := Offsets{}
	for _, t := range w.tasks {
		for _, in := range t.inputs {
			if t.phase == Running && in.source.IsInternal() && in.purged < in.committed {
				offsets[in.partition], in.purged = in.committed, in.committed
			}
		}
	}
	if len(offsets) > 0 {
		w.Client.Purge(offsets)
	}
}

// maintain deletes a copy that is no longer needed, and notes that an idle one is up to date.
func (s *State) maintain() error {
	switch t := s.task; {
	case s.checkpoint.Position == 0:
	case t.phase == Unassigned && t.worker.assignment.Owners != nil && t.worker.since(t.since) > cleanupDelay:
		return s.clearDisk()
	case t.phase == Running && s.age() > time.Hour:
		return s.apply(nil, s.checkpoint.Position)
	}
	return nil
}
