package world

import (
	"math/rand/v2"
	"time"

	"odradek/node/env"
)

// RandStream returns random numbers that depend only on the seed and a name. Their use does not change the run.
func (w *World) RandStream(name string) *rand.Rand { return env.RandStream(w.seed, -1, name) }

// RandomDuration returns a random duration from low to high.
func (w *World) RandomDuration(low, high time.Duration) time.Duration {
	return low + time.Duration(w.Rand.Int64N(int64(high-low)+1))
}

// RandomBelow returns a random duration below d, in whole microseconds.
func RandomBelow(rng *rand.Rand, d time.Duration) time.Duration {
	return time.Duration(rng.Int64N(max(int64(d/time.Microsecond), 1))) * time.Microsecond
}

// OneOf returns a random one of the values.
func OneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }
