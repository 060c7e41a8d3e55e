package replicas

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
)

// The metadata have the log directory of each replica (KIP-858), so that the failure of a directory concerns only
// its own replicas:
//
//	new replica -> choose -> AssignReplicasToDirs -> metadata replayed -> the log may be opened
//
// So a replica acknowledges records only in the directory that the controller knows. A replica whose directory is
// not there is offline, and is never created empty, until the controller has removed it from ISR and ELR and has
// cleared its assignment.

// applyDir compares the log directory of the replica with the metadata. It opens a log that has waited for them.
func (r *Replica) applyDir(p *meta.Partition) {
	s := r.s
	if r.files.isAbsent() {
		r.files.dir = s.dirs.choose(r.key, r.files.name, p, true)
		if !r.files.isAbsent() {
			r.failure = nil
			r.transition(eventReassigned)
			r.useDir()
		}
	}
	if r.jobs.has(jobAwaitAssignment) && s.dirs.isAssigned(r.key, r.files.dir) {
		r.jobs.remove(jobAwaitAssignment)
		if !r.isClosed() || r.jobs.has(jobRetention) {
			s.loader.prioritize(r)
		}
	}
	s.dirAssignments.add(r)
}

// dirAssignments reports the log directories of a shard's replicas to the controller, all of one step in one
// request, until the metadata have them.
type dirAssignments struct {
	shard   *shard
	dirs    *logDirs
	waiting []*Replica
}

const (
	assignmentRetryDelay = 100 * time.Millisecond
	maxAssignments       = 1000 // in one request
)

// add reports the directory of a replica with the next request, if that is necessary.
func (a *dirAssignments) add(r *Replica) {
	if r.jobs.has(jobReportDir|jobSwitchDir) || r.state.isRemoved() || a.dirs.isAssigned(r.key, r.files.dir) {
		return
	}
	if !a.shard.isRegistered() || a.shard.stopping {
		return
	}
	p, node := a.shard.image.Partition(r.key), a.shard.nodeID()
	if _, isKnown := p.DirOf(node); isKnown && logdir.AssignedDir(p, node, a.dirs.all) == nil {
		return // only the controller takes a replica out of a missing directory
	}
	if len(a.waiting) == 0 {
		a.shard.SendMessage(a.shard.Index, sendDirAssignments{a})
	}
	r.jobs.add(jobReportDir)
	a.waiting = append(a.waiting, r)
}

// sendDirAssignments is the message of a shard to itself that calls send at the end of the step.
type sendDirAssignments struct{ a *dirAssignments }

// Receive sends the assignments.
func (m sendDirAssignments) Receive(*machine.Machine, int) { m.a.send() }

// send sends all assignments that wait. The response is not used: the metadata show the result.
func (a *dirAssignments) send() {
	all := a.waiting
	a.waiting = nil
	for some := range slices.Chunk(all, cmp.Or(a.shard.Out.Knobs.DirAssignments, maxAssignments)) {
		a.shard.sendToController(assignmentRequest(some), func(kmsg.Response) {
			a.shard.After(assignmentRetryDelay, func() {
				for _, r := range some {
					r.jobs.remove(jobReportDir)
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
		at, isListed := positions[r.files.dir.ID]
		if !isListed {
			at = len(req.Directories)
			positions[r.files.dir.ID] = at
			req.Directories = append(req.Directories, kmsg.AssignReplicasToDirsRequestDirectory{ID: r.files.dir.ID})
		}
		d := &req.Directories[at]
		if n := len(d.Topics); n == 0 || d.Topics[n-1].TopicID != r.key.Topic {
			d.Topics = append(d.Topics, kmsg.AssignReplicasToDirsRequestDirectoryTopic{TopicID: r.key.Topic})
		}
		t := &d.Topics[len(d.Topics)-1]
		p := kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition{Partition: r.key.Index}
		meta.SetAssignmentEpoch(&p, r.partition.State().PartitionEpoch)
		t.Partitions = append(t.Partitions, p)
	}
	return req
}

// AfterOfflineAssignments calls done when the metadata have the directory of all replicas in offline directories.
func (s *Set) AfterOfflineAssignments(done func()) {
	isPending := func(r *Replica) bool {
		return s.dirs.isUnusable(r.files.dir) && !s.dirs.isAssigned(r.key, r.files.dir)
	}
	if slices.ContainsFunc(s.All(), isPending) {
		s.After(assignmentRetryDelay, func() { s.AfterOfflineAssignments(done) })
		return
	}
	done()
}
