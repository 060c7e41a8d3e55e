package invariant

import (
	"slices"

	"odradek/node/meta"
)

// The situations that are counted, so that tests can check that their runs reach them.
const (
	Elections   = "leader elected"
	FromELR     = "leader elected from ELR"
	NoLeader    = "partition without a leader"
	Shrinks     = "ISR shrank"
	Expansions  = "ISR grew"
	Reassigned  = "replicas changed"
	ELRMembers  = "ELR grew"
	Truncations = "log truncated"
	IdleLogs    = "idle log closed"
	Compactions = "compacted log checked"
	Purges      = "log without expired tombstones checked"
	Rehearsals  = "start rehearsed"

	MetadataRehearsals = "start of the metadata log rehearsed"

	UncleanElections = "leader elected uncleanly"
	UncleanLosses    = "committed records lost by an unclean election"

	AdoptedUncommitted = "replica adopted with an uncommitted end"
	AdoptedDiverging   = "partition adopted with diverging replicas"
	AdoptedOpen        = "partition adopted with an open transaction"

	Uploads         = "records uploaded"
	LocalDeletions  = "uploaded records deleted locally"
	RemoteDeletions = "object deleted"
	SharedPacks     = "pack with several tails"
	NoticedDamage   = "damaged object noticed"
	Restores        = "cluster restored"
)

// countChange counts the situations that a change of a partition's metadata shows.
func (x *Checker) countChange(old, s *meta.Partition) {
	if old == nil {
		return
	}
	moved := s.LeaderEpoch > old.LeaderEpoch && s.Leader >= 0
	x.count(Elections, moved)
	x.count(FromELR, moved && slices.Contains(old.ELR, s.Leader))
	x.count(NoLeader, s.Leader < 0)
	x.count(Shrinks, len(s.ISR) < len(old.ISR))
	x.count(Expansions, len(s.ISR) > len(old.ISR))
	x.count(Reassigned, !slices.Equal(s.Replicas, old.Replicas))
	x.count(ELRMembers, len(s.ELR) > len(old.ELR))
}

// count counts a situation if it was reached.
func (x *Checker) count(situation string, reached bool) {
	if reached {
		x.coverage[situation]++
	}
}

// Coverage returns how often each situation has occurred.
func (x *Checker) Coverage() map[string]int { return x.coverage }
