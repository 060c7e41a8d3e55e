package campaign

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// quorumPlan draws damage to the metadata log of one voter, in three of four runs with at least
// three voters. The other voters keep all committed entries.
func quorumPlan(rng *rand.Rand, k Params) (plan faults.Plan) {
	voters := slices.DeleteFunc(k.Cluster.Voters(), func(place int) bool { return place == k.Losses.HealthyNode-1 })
	if len(k.Cluster.Voters()) < 3 || rng.IntN(4) == 0 {
		return nil
	}
	victim := voters[rng.IntN(len(voters))]
	b := faults.Budget{
		Nodes:       k.Cluster.Nodes(),
		Horizon:     k.Workload.Length * 3 / 4,
		MaxDowntime: 500 * time.Millisecond,
		Targets:     faults.QuorumFiles,
	}
	for range 1 + rng.IntN(3) {
		f := b.DrawKind(rng, damageKind(rng))
		f.On = victim
		if f.File.Target == faults.MetadataDir && rng.IntN(2) == 0 { // a backup: old, but consistent in itself
			f.File.Action, f.File.CopiedAt = faults.Restore, world.RandomBelow(rng, f.At)
		}
		plan = append(plan, f)
	}
	return plan
}

// quorumKeepsAll reports whether the quorum loses no committed entry if a fault damages the
// metadata log of a voter. This holds if all other voters have the same log, which contains
// every entry of the damaged one, and if the damaged voter has not voted in a later term. Then
// it does no harm if it votes with an older copy and no leader notices (docs/operate/quorum.md). While
// the voter runs, only its quorum-state may be damaged, because the process writes that file
// again. Entries that a process appends to a deleted or replaced log are gone when the process
// ends.
func quorumKeepsAll(w *world.World, voters []int, f faults.Fault) bool {
	n := w.Nodes()[f.On]
	if f.Kind == faults.FileDamage && f.File.Target != faults.QuorumState && !n.Down() {
		return false
	}
	var common logEnd
	for _, place := range voters {
		if place == f.On {
			continue
		}
		end, _ := metadataLogEnd(w.Nodes()[place])
		if end.epoch == 0 || (common.epoch > 0 && end != common) {
			return false
		}
		common = end
	}
	end, term := metadataLogEnd(n)
	return term <= common.epoch &&
		(end.epoch < common.epoch || (end.epoch == common.epoch && end.offset <= common.offset))
}

// logEnd is the end of a metadata log. Logs with the same end have the same entries.
type logEnd struct {
	epoch  int32
	offset int64
}

// metadataLogEnd returns the durable end of a voter's metadata log and the latest term in its
// quorum-state.
func metadataLogEnd(n *world.Node) (end logEnd, term int32) {
	n.Disk().EachDurable(cluster.MetadataDirOf(n)+"/__cluster_metadata-0", func(f world.DurableFile) {
		switch {
		case f.Name == "quorum-state":
			var state struct{ LeaderEpoch int32 }
			_ = json.Unmarshal(f.Data, &state) // a voter without a readable quorum-state does not vote
			term = state.LeaderEpoch
		case strings.HasSuffix(f.Name, ".log"):
			for b, err := range record.Batches(f.Data) {
				if err != nil {
					return
				}
				end = logEnd{b.PartitionLeaderEpoch(), b.NextOffset()}
			}
		}
	})
	return end, term
}
