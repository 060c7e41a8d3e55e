package replicas

import (
	"cmp"
	"fmt"

	"odradek/node/env"
)

// storeSource stands for the object store among the sources of a repair.
const storeSource = -2

// isUploaded reports whether the object store has the record at an offset, as the log had it.
func (r *Replica) isUploaded(offset int64) bool {
	return r.remote.HasTiered() && r.remote.List.Base <= offset && offset < r.remote.End()
}

// download is fetch for the object store.
func (m *rangeRepair) download() {
	r := m.replica
	r.s.Start(func(t *env.Task) error {
		l := r.s.tiering.logOf(r, r.remote, t)
		for m.next < m.damaged.To && len(m.records) <= cmp.Or(t.Out().Knobs.RepairBytes, maxRepairBytes) {
			records, err := l.Read(m.next, m.damaged.To)
			if len(records.Batches) == 0 {
				return cmp.Or(err, errMissingRecords)
			}
			m.records, m.next = append(m.records, records.Batches...), records.End
		}
		return nil
	}, func(err error) {
		if len(m.records) == 0 {
			m.fail(err)
		} else {
			m.store(maxStoreAttempts)
		}
	})
}

// sourceName returns the source for a log message.
func (m *rangeRepair) sourceName() string {
	if m.source == storeSource {
		return "the object store"
	}
	return fmt.Sprint("node ", m.source)
}
