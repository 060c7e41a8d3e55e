package workload

import (
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
)

// RotParams describe the damage that package rot does to all replicas of one partition.
type RotParams struct {
	Damaged       [][2]int // by position in the list of replicas: the first damaged batch, and the one after the last
	FollowersLose bool     // the followers lose the whole partition instead
}

// RotBatches is the number of batches in the damaged partition. Each has one record.
const RotBatches = 12

func (RotParams) define() definition {
	return definition{
		help: "records that are damaged on all replicas",
		conflict: func(c Conditions) string {
			if !c.FlipsRecords {
				return "only the campaign bit-rot allows damaged records in all in-sync replicas"
			}
			return ""
		},
		draw: drawRot,
		settings: func(Params, cluster.Params) []config.Setting {
			return []config.Setting{cluster.Millis("log.scrub.interval.ms", 300*time.Millisecond)}
		},
	}
}

// drawRot adds the damage to half of the runs.
func drawRot(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "damage on all replicas")
	if rng.IntN(2) > 0 && !always {
		return
	}
	k.Rot.FollowersLose = rng.IntN(3) == 0
	middle := 3 + rng.IntN(RotBatches-6)
	for range c.Cluster.Replicas {
		from := middle - rng.IntN(3)
		k.Rot.Damaged = append(k.Rot.Damaged, [2]int{from, from + 2 + rng.IntN(3)})
	}
}
