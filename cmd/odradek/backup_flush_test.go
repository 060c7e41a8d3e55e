package main

import (
	"strings"
	"testing"
	"time"

	"odradek/admin"
	"odradek/admin/diagnosis"
	"odradek/node/wire"
)

// savedBackup returns the response of a broker whose partition t-0 is saved up to offset 10.
func savedBackup() *wire.BackupStatus {
	return &wire.BackupStatus{
		StoreStatus: wire.StoreStatus{MetadataEnd: 8, Version: 7, SavedVersion: 7},
		Partitions: []wire.PartitionBackup{
			{Topic: "t", LeaderEpoch: 2, IsBackedUp: true, HighWatermark: 10, SavedEnd: 10, ProducerID: -1},
		},
	}
}

func TestAFlushNamesItsObstacleUntilTheFirstEndsAreSaved(t *testing.T) {
	type status = *wire.BackupStatus
	for want, change := range map[string]func(status, *wire.PartitionBackup){
		"t-0 up to offset 9":   func(_ status, p *wire.PartitionBackup) { p.SavedEnd = 9 },
		"producer 5 is open":   func(_ status, p *wire.PartitionBackup) { p.SavedEnd, p.ProducerID = 0, 5 },
		"t-0 has no leader":    func(_ status, p *wire.PartitionBackup) { p.LeaderEpoch = 1 },
		"leader that responds": func(_ status, p *wire.PartitionBackup) { p.HighWatermark = -1 },
		"latest metadata":      func(s status, _ *wire.PartitionBackup) { s.SavedVersion = 6 },
		"no checkpoint has":    func(s status, _ *wire.PartitionBackup) { s.MetadataEnd = 7 },
		"store: it is down":    func(s status, p *wire.PartitionBackup) { s.Failure, p.SavedEnd = "it is down", 0 },
	} {
		f := flush{metadataEnd: 8, version: -1, pending: []flushTarget{{name: "t-0", leaderEpoch: 2, end: -1}}}
		s := savedBackup()
		change(s, &s.Partitions[0])
		if got := f.update([]admin.Backup{{Status: s}}); !strings.Contains(got, want) {
			t.Errorf("the obstacle is %q, want %q", got, want)
		}
		s = savedBackup()
		if len(f.pending) > 0 && f.pending[0].end >= 0 {
			s.Partitions[0].HighWatermark = 20 // later records do not count
		}
		if got := f.update([]admin.Backup{{Status: s}}); got != "" {
			t.Errorf("after %q, the obstacle is %q", want, got)
		}
	}
}

func TestTheDescriptionOfAClusterHasTheStateOfItsBackup(t *testing.T) {
	s := savedBackup()
	s.Lag, s.Failure, s.DamagedRanges, s.Partitions[0].HasFailed = 4200*time.Millisecond, "it is down", 2, true
	s.Partitions = append(s.Partitions, wire.PartitionBackup{Topic: "plain"})
	backups, out := []admin.Backup{{Broker: 1, Status: s}}, &strings.Builder{}
	printBackup(out, backups, nil)
	printProblems(out, diagnosis.StoreProblems(backups))
	for _, want := range []string{
		"Backup: lacks changes of the last 5s\n", "Not backed up: plain\n", "object store: it is down", "in 2 ranges",
		"t-0 cannot upload",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, out)
		}
	}
}
