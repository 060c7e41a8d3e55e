package replicas

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
)

// A new topic may have the name of one that was just deleted, and then its partitions have the same
// directories. Other shards may still have replicas of the old topic. So the logs of the new topic
// are opened when all shards have deleted the old one:
//
//	deleteTopic -> deletedNames -- ReplayedRequest --> controller, which waits for all shards
//	                    |                                    |
//	new topic waits <---'           releaseName <------------'
//
// Otherwise the deletion would remove the directory of the new topic.

// deleteTopic deletes the replicas of a topic.
func (s *Set) deleteTopic(t *meta.Topic, deletions *deletions) {
	s.reserveName(t.Name)
	for i := range t.Partitions {
		if r := s.Get(meta.PartitionKey{Topic: t.ID, Index: t.Partitions[i].Index}); r != nil {
			s.deleteReplica(r, kerr.UnknownTopicOrPartition, r.topic.config.FileDeleteDelayMs, deletions.begin())
		}
	}
	delete(s.topics, t.ID)
}

// reserveName lets new topics of this name wait until all shards have carried out the metadata that
// deletes the old one.
func (s *Set) reserveName(name string) {
	s.deletedNames[name]++
	done := func(error) { s.nameFreed(name) }
	machine.SendRequest(s.Machine, machine.ControllerIndex, machine.NoVersion, message.ReplayedRequest{}, done)
}

// nameFreed is called for each deleted topic when no shard has files of it under its name any more.
func (s *Set) nameFreed(name string) {
	s.deletedNames[name]--
	if s.deletedNames[name] == 0 {
		delete(s.deletedNames, name)
		s.releaseName(name)
	}
}

// releaseName lets the logs of the topic that has the name now be opened.
func (s *Set) releaseName(name string) {
	t := s.shard.image.Topic(name)
	if t == nil || s.deletedNames[name] > 0 {
		return
	}
	for i := range t.Partitions {
		r := s.Get(meta.PartitionKey{Topic: t.ID, Index: t.Partitions[i].Index})
		if r == nil || !r.jobs.has(jobAwaitName) {
			continue
		}
		if !s.journals.collideWith(name, &r.files) {
			r.jobs.remove(jobAwaitName)
		}
		if !r.isClosed() { // a request needs the log
			s.loader.prioritize(r)
		}
	}
}

// deletions calls a function when several deletions are done.
type deletions struct {
	pending int
	done    func()
}

// newDeletions returns a counter that calls done when the caller has called finish once, for itself,
// and every deletion has finished.
func newDeletions(done func()) *deletions { return &deletions{pending: 1, done: done} }

// begin adds a deletion. The caller calls the result when it is done.
func (d *deletions) begin() func() {
	d.pending++
	return d.finish
}

// finish is called when a deletion is done, and when no more will begin.
func (d *deletions) finish() {
	d.pending--
	if d.pending == 0 {
		d.done()
	}
}
