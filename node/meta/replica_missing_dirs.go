package meta

import (
	"slices"

	"odradek/node/env"
)

// A broker with several log directories may register without one that has replicas, although none is offline. The
// disk was replaced, or removed from log.dirs, or it is only not mounted. A replica in such a missing directory
// stays there, and in the ELR, until its partition has a leader from which it can copy the records:
//
//	missing --- the directory returns ------------------------> as after a restart
//	   '------- another replica leads, or an unclean election --> leaves ISR and ELR, begins in another directory

// missingDirsTag is the tagged field of records with Broker.MissingDirs.
const missingDirsTag = 20051

// DirOf returns the id of the log directory of a broker's replica. isKnown is false if the broker has not reported it.
func (p *Partition) DirOf(broker int32) (id env.UUID, isKnown bool) {
	id = dirAt(p.Directories, slices.Index(p.Replicas, broker))
	return id, !isReservedDir(id)
}

// dirOf returns the id of the log directory of a broker's replica.
func (s *partitionState) dirOf(broker int32) env.UUID {
	return dirAt(s.dirs, slices.Index(s.replicas, broker))
}

// dirAt returns a directory of a list; dirMigrating if the list has no such position.
func dirAt(dirs []env.UUID, at int) env.UUID {
	if at < 0 || at >= len(dirs) {
		return dirMigrating
	}
	return dirs[at]
}

// DirsWithReplicas returns the log directories to which replicas of a broker are assigned, online or not.
func (im *Image) DirsWithReplicas(broker int32) (dirs []env.UUID) {
	for t := range im.Topics() {
		for i := range t.Partitions {
			id, isKnown := t.Partitions[i].DirOf(broker)
			if isKnown && !slices.Contains(dirs, id) {
				dirs = append(dirs, id)
			}
		}
	}
	return dirs
}

// missingDirs returns the directories with replicas that a registration lacks. A broker whose only directory is
// new has none: it has lost its storage, see recordStorageLoss.
func (im *Image) missingDirs(reg *RegisterBrokerRecord, old *Broker) []env.UUID {
	if old == nil || (len(reg.LogDirs) == 1 && !slices.Contains(old.LogDirs, reg.LogDirs[0])) {
		return nil
	}
	return difference(im.DirsWithReplicas(reg.BrokerID), reg.LogDirs)
}

// isInMissingDir reports whether a broker's replica is in a missing directory.
func (d *draft) isInMissingDir(s *partitionState, id int32) bool {
	b := d.broker(id)
	return b != nil && len(b.MissingDirs) > 0 && slices.Contains(b.MissingDirs, s.dirOf(id))
}

// relocateMissingReplicas lets the replicas in missing directories begin in other ones, if the partition has a leader.
func (d *draft) relocateMissingReplicas(s *partitionState) {
	for at, id := range s.replicas {
		if s.leader == NoLeader || !d.isInMissingDir(s, id) {
			continue
		}
		s.dirs = slices.Clone(s.dirs)
		s.dirs[at] = d.broker(id).defaultDir()
		if id != s.leader {
			s.isr, s.elr = difference(s.isr, []int32{id}), difference(s.elr, []int32{id})
		}
	}
}
