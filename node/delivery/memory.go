package delivery

// Clients choose the number of groups and sessions, so the limits of each do not bound the memory of a shard.

import (
	"cmp"
	"slices"

	"odradek/node/config"
	"odradek/node/meta"
)

const (
	shardRecords  = 1 << 20 // unfinished records of a shard, from which on each share partition gets an equal part
	minUnfinished = 16      // least such part
)

// maxBatchBytes returns the limit for the batches of the caches. Those of the visits, the waiting calls and the dead
// letters have the same one each.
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

// stateLimit is the largest batch that __share_group_state takes. The state of a share partition has to fit into one.
type stateLimit struct {
	bytes   int
	broker  *config.Broker // from which it was computed
	configs meta.ConfigSet
}

// maxRanges returns the current share.Settings.MaxRanges.
func (l *leader) maxRanges() int {
	const (
		rangeBytes = 20   // in Kafka's format
		fixedBytes = 256  // of the batch and its record, without the group
		unjoined   = 2000 // adjacent finished ranges that the share coordinator may keep apart
	)
	ps, s := l.all, &l.all.stateLimit
	if set := ps.Image.Configs(meta.ResourceTopic, meta.ShareStateTopic); s.broker != ps.Config ||
		!slices.Equal(s.configs, set) {
		c := ps.Config.Topic(set.Map())
		*s = stateLimit{int(min(int64(c.MaxMessageBytes), c.SegmentBytes, maxPeerBytes)), ps.Config, set}
	}
	ranges := (s.bytes - fixedBytes - len(l.key.Group)) / rangeBytes
	return cmp.Or(ps.Out.Knobs.ShareRanges, max(ranges-unjoined, ranges/2, minUnfinished))
}

// maxPeerBytes is the size of the records or states that fit into a request to another node.
const maxPeerBytes = 8<<20 - 64<<10

// ownedMemory is memory that principals share. Each may use as much as is left for all others.
type ownedMemory struct {
	total   int
	byOwner map[string]int
}

// hasRoom reports whether an owner may take more of a limit. Others cannot keep it from taking any.
func (m *ownedMemory) hasRoom(owner string, limit int) bool {
	return m.byOwner[owner] <= max(0, limit-m.total)
}

// add adds bytes, or removes them if they are negative.
func (m *ownedMemory) add(owner string, bytes int) {
	if m.byOwner == nil {
		m.byOwner = map[string]int{}
	}
	m.total += bytes
	m.byOwner[owner] += bytes
	if m.byOwner[owner] == 0 {
		delete(m.byOwner, owner)
	}
}
