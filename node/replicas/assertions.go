package replicas

import (
	"slices"

	"odradek/node/assert"
	"odradek/node/meta"
)

// assertNotNeeded is called before a replica that has moved to another broker is deleted: it cannot be elected.
func (s *Set) assertNotNeeded(r *Replica, p *meta.Partition) {
	id := s.shard.nodeID()
	if p.Leader == id || slices.Contains(p.ISR, id) || slices.Contains(p.ELR, id) {
		assert.Failf("%s is deleted with leader %d, ISR %v and ELR %v", r.files.name, p.Leader, p.ISR, p.ELR)
	}
}

// assertNoSuccessor is called before the files of a replica are deleted: no later replica of the partition uses them.
func (s *Set) assertNoSuccessor(r *Replica) {
	if other := s.Get(r.key); other != nil && other != r {
		assert.Failf("%s is deleted while it is a replica again", r.files.name)
	}
}
