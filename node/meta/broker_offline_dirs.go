package meta

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// updateLogDirs removes the log directories that a heartbeat reports as offline (KIP-858),
// and records which are cordoned (KIP-1066). Replicas in them leave the ISR. The broker's
// next registration shows if they have kept their storage. Unless the broker says that
// it has reported all replicas of the directories (AssignReplicasToDirs), those whose directory
// is unknown leave the ISR, too. The result reports whether the broker has no directory left;
// then it has to be fenced.
func (d *draft) updateLogDirs(id int32, req *kmsg.BrokerHeartbeatRequest) (noneOnline bool) {
	b := d.broker(id)
	change := &BrokerRegistrationChangeRecord{BrokerID: id, BrokerEpoch: b.Epoch}
	var offline []env.UUID
	for _, dir := range b.LogDirs {
		if slices.Contains(req.OfflineLogDirs, [16]byte(dir)) {
			offline = append(offline, dir)
		} else {
			change.LogDirs = append(change.LogDirs, dir)
		}
	}
	noneOnline = len(offline) > 0 && len(change.LogDirs) == 0
	if len(offline) == 0 || noneOnline {
		offline, change.LogDirs = nil, nil
	}
	cordoned := toUUIDs(req.CordonedLogDirs)
	if req.CordonedLogDirs != nil && !slices.Equal(cordoned, b.CordonedLogDirs) {
		change.CordonedLogDirs = cordoned
	}
	if len(offline) == 0 && change.CordonedLogDirs == nil {
		return noneOnline
	}
	d.addBrokerRecord(change)
	isAssigned := idsInTag(&req.UnknownTags, assignedDirsTag)
	switch {
	case len(difference(offline, isAssigned)) > 0:
		d.updatePartitionsOf([]int32{id}, func(_ *Topic, _ *Partition, next *partitionState) { next.recordDirLost(id) })
	case len(offline) > 0:
		d.updatePartitionsOf([]int32{id}, nil)
	}
	return noneOnline
}

// assignedDirsTag is a tagged field that Odradek adds to BrokerHeartbeat: the offline directories of which the
// metadata have all replicas.
const assignedDirsTag = 20052

// AddOfflineDirs adds offline log directories to a heartbeat. All their replicas must be assigned to them.
func AddOfflineDirs(req *kmsg.BrokerHeartbeatRequest, dirs []env.UUID) {
	for _, id := range dirs {
		req.OfflineLogDirs = append(req.OfflineLogDirs, id)
	}
	if len(dirs) > 0 {
		req.UnknownTags.Set(assignedDirsTag, joinIDs(dirs))
	}
}

// recordDirLost records that the broker's replica may be in an offline directory, if its
// directory is unknown.
func (s *partitionState) recordDirLost(id int32) {
	at := slices.Index(s.replicas, id)
	if at < len(s.dirs) && isUnknownDir(s.dirs[at]) {
		s.dirs = slices.Clone(s.dirs)
		s.dirs[at] = dirLost
	}
}

// toUUIDs converts ids of a request.
func toUUIDs(list [][16]byte) []env.UUID {
	out := make([]env.UUID, 0, len(list))
	for _, id := range list {
		out = append(out, id)
	}
	return out
}
