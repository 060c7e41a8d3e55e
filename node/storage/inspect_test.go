package storage_test

import (
	"fmt"
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/recovery"
)

func TestAnInspectionPredictsTheLogAfterAnyCrash(t *testing.T) {
	for seed := range uint64(40) {
		d := newDriver(seed)
		d.inspects = true
		if err := d.runSteps(randomSteps); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// inspectAndOpen is openAll. If the driver inspects, the log must be as storage.InspectLogs has found it.
func (d *driver) inspectAndOpen(t *env.Task) (recovery.Report, error) {
	if !d.inspects {
		return d.openAll(t)
	}
	found, _, err := storage.InspectLogs(t, "d", d.journalConfig.dir)
	if err != nil {
		return recovery.Report{}, err
	}
	report, err := d.openAll(t)
	if err != nil {
		return report, err
	}
	var s storage.LogSummary
	if len(found) > 0 {
		s = found[0]
	}
	l := d.log
	hasOtherEpoch := l.End() > l.Start() && s.LastEpoch != l.Epochs().EpochAt(l.End()-1)
	if s.End != l.End() || hasOtherEpoch || (s.HasLostSynced && !report.HasLoss()) {
		return report, fmt.Errorf("inspected %+v, opened [%d, %d] in epoch %d: %v",
			s, l.Start(), l.End(), l.Epochs().Latest(), report)
	}
	return report, nil
}
