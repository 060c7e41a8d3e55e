package quorum

import (
	"fmt"

	"odradek/node/env"
)

// Identity tells a metadata log from others. The cluster id cannot: it is part of the configuration, or a hash of
// it, and so is the same when emptied controllers found a new log.
type Identity struct {
	// Origin is a hash of the batch at offset 0. Zero means unknown: nothing is committed yet, or the log was
	// recovered without that batch.
	Origin env.UUID
	// Generation is 1 when the log is founded, and grows with each recovery. 0: there is no log.
	Generation int32
	// Recovery is a random number that the last recovery has chosen; 0 in the first generation.
	Recovery uint32
}

// firstGeneration is that of a log that was never recovered.
const firstGeneration = 1

// Unidentified is the identity of a log of which nothing more is known, such as a new one.
var Unidentified = Identity{Generation: firstGeneration}

// Successor returns the identity of a log that is recovered from this one. highest is the highest generation of all
// surviving copies and histories.
func (id Identity) Successor(highest int32, random uint32) Identity {
	return Identity{Origin: id.Origin, Generation: max(id.Generation, highest, firstGeneration) + 1, Recovery: random}
}

// String returns GENERATION.RECOVERY.ORIGIN, for instance 2.5f3a09c1.CHgjkapLTlG-8ySeKwlWWg.
func (id Identity) String() string {
	return fmt.Sprintf("%d.%x.%v", id.Generation, id.Recovery, id.Origin)
}

// check returns nil if two identities may be those of the same log, and else the error of History.Check.
func (id Identity) check(other Identity) error {
	switch {
	case id.Generation == 0 || other.Generation == 0:
		return nil
	case id.Origin != other.Origin && !id.Origin.IsZero() && !other.Origin.IsZero():
		return ErrForeignLog
	case id.Generation < other.Generation:
		return ErrSuperseded
	case id.Generation > other.Generation:
		return ErrOldGeneration
	case id.Recovery != other.Recovery:
		return ErrForeignLog
	}
	return nil
}
