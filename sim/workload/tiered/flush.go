package tiered

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/exemption"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// probeBackup reads the state of the backup from random brokers, and sometimes flushes it.
func (x *Workload) probeBackup(s *client.Script) {
	c := x.NewClient("backup")
	for !x.Stopped {
		s.Sleep(x.World.RandomDuration(0, x.Params.Length/4))
		resp, err := s.Call(c, x.RandomNode(), wire.NewBackupRequest(x.OneIn(2)))
		if err != nil || x.Stopped || x.Exempts(exemption.NoCopyLeft, x.Conditions.ExceedsGuarantees) {
			continue
		}
		if status := wire.BackupStatusOf(resp.(*kmsg.DescribeLogDirsResponse)); status != nil {
			x.checkSaved(status)
		}
	}
}

// checkSaved reports an error unless the newest checkpoint has all that a broker calls saved, and the lag shows the
// rest.
func (x *Workload) checkSaved(status *wire.BackupStatus) {
	head, newest := Head(x.World.Store), x.World.NewestImage()
	if head == nil || newest == nil {
		return
	}
	image, version := ImageOf(x.World.Store, head.Checkpoint), head.Version
	if image == nil {
		return
	}
	if status.SavedVersion > version {
		x.ReportError("false-backup: version %d is reported as saved, but the store has %d",
			status.SavedVersion, version)
	}
	for _, p := range status.Partitions {
		isIt := func(t kafka.Partition) bool { return t.TopicID == p.TopicID && t.Index == p.Index }
		topic := newest.TopicByID(p.TopicID)
		if topic == nil || !slices.ContainsFunc(x.Partitions, isIt) {
			continue
		}
		if x.Params.HasAdoption() && !topic.RemoteLog(p.Index).HasRecords() {
			continue // only its first upload shows which records were deleted before the topic was tiered
		}
		end := topic.RemoteLog(p.Index).Start // the records before it are deleted
		if saved := image.TopicByID(p.TopicID); saved != nil {
			end = max(end, saved.RemoteLog(p.Index).End())
		}
		if p.SavedEnd > end || (p.HighWatermark > end && status.Lag == 0) {
			x.ReportError("false-backup: a restore would end at %d, but the lag is %v, and the leader reports %+v",
				end, status.Lag, p)
		}
	}
}
