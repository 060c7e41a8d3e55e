package workload

import (
	"time"

	"odradek/node/env"
	"odradek/sim/world"
)

// MoveParams are drawn for the moves between log directories.
type MoveParams struct {
	Pause time.Duration // between two requests, at most
	Rate  string        `json:",omitzero"` // of the copies, in bytes per second; "": no limit
}

func (MoveParams) define() definition {
	return definition{
		help: "replicas that move between log directories",
		draw: drawMoves,
	}
}

// drawMoves adds moves to half of the runs with several log directories, and to a few with one.
func drawMoves(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "moves between log directories")
	if n := rng.IntN(10); always || n == 0 || (n < 5 && c.Cluster.LogDirs > 1) {
		k.Moves.Pause = k.Length / world.OneOf[time.Duration](rng, 5, 20, 50)
		k.Moves.Rate = world.OneOf(rng, "", "", "3000", "30000")
	}
}
