package replicas

import (
	"odradek/node/access/limit"
	"odradek/node/machine"
	"odradek/node/meta"
)

// lastingJobs are the jobs that a healthy replica may have for a long time.
const lastingJobs = jobPeriodic | jobIdleCheck | jobVerify | jobSaveHighWatermark

// TakeInventory counts the sums of the replicas again, and reports their unfinished work. It adds their producers to
// a usage.
func (s *Set) TakeInventory(v machine.Inventory, producers *limit.Usage) {
	if s.shard.stopping {
		return
	}
	var unsaved, active, removed int
	for _, r := range s.active.list {
		if r.state.isRemoved() {
			unsaved, removed = unsaved+int(r.unsaved), removed+1
		}
	}
	for _, r := range s.All() {
		unsaved += int(r.unsaved)
		if r.jobs.has(jobPeriodic) {
			active++
		}
		reportUnfinished(v, r)
		r.producers.takeInventory(v, producers)
	}
	v.Account("the bytes past the recovery points", int(s.checkpointer.unsaved), unsaved)
	v.Account("the active replicas", len(s.active.list)-removed, active)
	v.Account("the links to replaced processes", 0, s.shard.countStaleLinks())
	if len(s.deleting)+len(s.deletedNames) > 0 {
		v.Unfinished("the deletion of logs", nil)
	}
	if s.tiering != nil {
		s.tiering.client.TakeInventory(v)
	}
}

// reportUnfinished reports the states of a replica that must not last.
func reportUnfinished(v machine.Inventory, r *Replica) {
	type work struct {
		Partition meta.PartitionKey
		Job       jobs
	}
	for job := jobSync; job != 0; job <<= 1 {
		if r.jobs.has(job &^ lastingJobs) {
			v.Unfinished("a job of a replica", work{r.key, job})
		}
	}
	if _, _, isPending := r.partition.Leader().PendingISRChange(); isPending {
		v.Unfinished("a change of an ISR", r.key)
	}
	if r.state.isInService() && r.partition.NeedsRestore() {
		v.Unfinished("the restore of a log", r.key)
	}
	if !r.Leads() && r.producers.count > 0 {
		v.Unfinished("the charge for the producers of a follower", r.key)
	}
}

func (p *producerCharges) takeInventory(v machine.Inventory, usage *limit.Usage) {
	count := 0
	for _, c := range p.byOwner {
		count += c.count
		usage.Add(c.owner, int64(c.count)*producerBytes)
	}
	v.Account("the producers of a replica", p.count, count)
}

// countStaleLinks returns the number of connections that were dialed for an earlier process of a broker.
func (s *shard) countStaleLinks() (n int) {
	for _, l := range s.brokerLinks {
		if b := s.image.Broker(l.node); b != nil && b.Incarnation != l.incarnation && l.link.Connected() {
			n++
		}
	}
	return n
}
