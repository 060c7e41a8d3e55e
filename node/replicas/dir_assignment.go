package replicas

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
)

// The metadata have the log directory of each replica (KIP-858), so that the failure of a directory concerns only
// its own replicas:
//
//	new replica -> dirFor -> AssignReplicasToDirs -> metadata replayed -> the log may be opened
//
// So a replica acknowledges records only in the directory that the controller knows. A replica whose directory is
// not there is offline, and is never created empty, until the controller has removed it from ISR and ELR and has
// cleared its assignment.

// dirFor returns the log directory of a replica: the one where its files are, else the one that the metadata name,
// else one with room. If the files may be in a directory that is not there, the result has no path. isOld says that
// an earlier process may have had the replica.
func (s *Set) dirFor(r *Replica, p *meta.Partition, isOld bool) *logdir.Dir {
	node, found := s.staticConfig.NodeID, s.foundDirs[r.name()]
	id, isKnown := p.DirOf(node)
	assigned := logdir.AssignedDir(p, node, s.dirs)
	isEligible := !s.isRegistered() || slices.Contains(p.ISR, node) || slices.Contains(p.ELR, node)
	switch {
	case isKnown && assigned == nil:
		return &logdir.Dir{ID: id}
	case assigned != nil && (found == nil || s.offline[found.Path] || s.offline[assigned.Path]):
		return assigned
	case found != nil:
		return found
	case !isOld || !isEligible || len(s.absentDirs) == 0:
		return logdir.DefaultDir(r.key, s.dirsForNewReplicas(), s.staticConfig.NumShards)
	case len(s.absentDirs) == 1:
		return &logdir.Dir{ID: s.absentDirs[0]}
	}
	return &logdir.Dir{ID: meta.LostDir()}
}

// dirsForNewReplicas returns the log directories that have room; if there is none, those that are online; else all.
func (s *Set) dirsForNewReplicas() []*logdir.Dir {
	online := slices.DeleteFunc(slices.Clone(s.dirs), func(d *logdir.Dir) bool { return s.offline[d.Path] })
	isFull := func(d *logdir.Dir) bool { return s.dirSpace[d.Path] != logdir.SpaceAmple }
	withRoom := slices.DeleteFunc(slices.Clone(online), isFull)
	switch {
	case len(withRoom) > 0:
		return withRoom
	case len(online) > 0:
		return online
	}
	return s.dirs
}

// isAbsent reports whether the files of the replica are in a log directory that this process does not have.
func (r *Replica) isAbsent() bool { return r.dir.Path == "" }

// isAssigned reports whether the metadata have the log directory of the replica.
func (r *Replica) isAssigned() bool {
	p := r.s.image.Partition(r.key)
	if p == nil || r.removalReason != nil {
		return true
	}
	id, isKnown := p.DirOf(r.s.staticConfig.NodeID)
	return id == r.dir.ID || (!isKnown && len(r.s.dirs) == 1 && !r.isAbsent())
}

// applyDir compares the log directory of the replica with the metadata. It opens a log that has waited for them.
func (r *Replica) applyDir(p *meta.Partition) {
	s := r.s
	if r.isAbsent() {
		r.dir = s.dirFor(r, p, true)
		if !r.isAbsent() {
			r.failure = nil
			r.useDir()
		}
	}
	if r.waitsForAssignment && r.isAssigned() {
		r.waitsForAssignment = false
		if !r.isClosed() || r.retentionDue {
			s.loader.prioritize(r)
		}
	}
	s.dirAssignments.add(r)
}

// dirAssignments reports the log directories of a shard's replicas to the controller, all of one step in one
// request, until the metadata have them.
type dirAssignments struct {
	s       *Set
	waiting []*Replica
}

const (
	assignmentRetryDelay = 100 * time.Millisecond
	maxAssignments       = 1000 // in one request
)

// add reports the directory of a replica with the next request, if that is necessary.
func (a *dirAssignments) add(r *Replica) {
	s := a.s
	if r.isBeingAssigned || r.isAssigned() || !s.isRegistered() || s.stopping {
		return
	}
	p, node := s.image.Partition(r.key), s.staticConfig.NodeID
	if _, isKnown := p.DirOf(node); isKnown && logdir.AssignedDir(p, node, s.dirs) == nil {
		return // only the controller takes a replica out of a missing directory
	}
	if len(a.waiting) == 0 {
		s.SendMessage(s.Index, sendDirAssignments{})
	}
	r.isBeingAssigned = true
	a.waiting = append(a.waiting, r)
}

// sendDirAssignments is the message of a shard to itself that calls send at the end of the step.
type sendDirAssignments struct{}

// Receive sends the assignments.
func (sendDirAssignments) Receive(s *Set, _ int) { s.dirAssignments.send() }

// send sends all assignments that wait. The response is not used: the metadata show the result.
func (a *dirAssignments) send() {
	all := a.waiting
	a.waiting = nil
	for some := range slices.Chunk(all, cmp.Or(a.s.Out.Knobs.DirAssignments, maxAssignments)) {
		a.s.SendToController(assignmentRequest(some), func(kmsg.Response) {
			a.s.After(assignmentRetryDelay, func() {
				for _, r := range some {
					r.isBeingAssigned = false
					a.add(r)
				}
			})
		})
	}
}

// assignmentRequest returns a request with the log directories of replicas.
func assignmentRequest(all []*Replica) *kmsg.AssignReplicasToDirsRequest {
	req := kmsg.NewPtrAssignReplicasToDirsRequest()
	positions := map[env.UUID]int{}
	for _, r := range all {
		at, isListed := positions[r.dir.ID]
		if !isListed {
			at = len(req.Directories)
			positions[r.dir.ID] = at
			req.Directories = append(req.Directories, kmsg.AssignReplicasToDirsRequestDirectory{ID: r.dir.ID})
		}
		d := &req.Directories[at]
		if n := len(d.Topics); n == 0 || d.Topics[n-1].TopicID != r.key.Topic {
			d.Topics = append(d.Topics, kmsg.AssignReplicasToDirsRequestDirectoryTopic{TopicID: r.key.Topic})
		}
		t := &d.Topics[len(d.Topics)-1]
		p := kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition{Partition: r.key.Index}
		t.Partitions = append(t.Partitions, p)
	}
	return req
}

// AfterOfflineAssignments calls done when the metadata have the directory of all replicas in offline directories.
func (s *Set) AfterOfflineAssignments(done func()) {
	isPending := func(r *Replica) bool { return (r.isAbsent() || s.offline[r.dir.Path]) && !r.isAssigned() }
	if slices.ContainsFunc(s.All(), isPending) {
		s.After(assignmentRetryDelay, func() { s.AfterOfflineAssignments(done) })
		return
	}
	done()
}
