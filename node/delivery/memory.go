package delivery

// Clients choose the number of groups and sessions, so the limits of each do not bound the memory of a shard.

import "cmp"

const (
	shardRecords  = 1 << 20 // unfinished records of a shard, from which on each share partition gets an equal part
	minUnfinished = 16      // least such part
)

// maxBatchBytes returns the limit for the batches of the caches, that of the visits, and that of the waiting calls.
func (s *Shard) maxBatchBytes() int { return cmp.Or(s.Out.Knobs.ShareCacheBytes, cacheBytes) }

func (s *Shard) maxRecords() int { return cmp.Or(s.Out.Knobs.ShareRecords, shardRecords) }

// maxUnfinished returns the current share.Settings.MaxUnfinished.
func (ps *Partitions) maxUnfinished() int {
	if ps.records < ps.maxRecords() {
		return 0
	}
	return max(minUnfinished, ps.maxRecords()/ps.leaderCount)
}

// countRecords updates the leader's part of Partitions.records. The state keeps the memory of finished records for
// later ones, unless the shard needs it.
func (l *leader) countRecords() {
	n := l.state.Unfinished()
	switch {
	case n < l.records/4 && l.all.records > l.all.maxRecords()/2:
		l.state.Shrink()
	case n < l.records:
		return
	}
	l.all.records += n - l.records
	l.records = n
}

// countBytes adds acquired batches. If all visits together have too many, the fetch takes no further ones.
func (v *visit) countBytes(n int) {
	v.bytes += n
	v.all.visitBytes += n
	if v.Budget.HasRecords && v.all.visitBytes > v.all.maxBatchBytes() {
		v.Budget.Records = 0
	}
}
