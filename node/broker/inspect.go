package broker

import (
	"odradek/node/env"
	"odradek/node/replicas"
)

// Inspect sets x to the state of each replica in turn, in the order of their keys, and calls look.
// The simulator does so after every step. look must not keep slices of x.
func (s *shard) Inspect(x *replicas.State, look func()) { s.replicas.Inspect(x, look) }

// Time returns the corrected time of the last step, and whether the shard has its replicas yet.
func (s *shard) Time() (now env.Time, hasStarted bool) { return s.Now, s.config != nil }
