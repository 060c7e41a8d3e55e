package logdir

import (
	"math"

	"odradek/node/env"
)

// DeletedDir is the renamed directory of a deleted topic's partition.
type DeletedDir struct {
	LogDir, Path string
	Until        int64 // when it is removed, in ms since the Unix epoch
}

// RemovalTime returns DeletedDir.Until for a deletion that happens now. delay is file.delete.delay.ms.
func RemovalTime(now env.Time, delay int64) int64 {
	from := max(now.Wall, 0)
	return from + min(delay, math.MaxInt64-from)
}
