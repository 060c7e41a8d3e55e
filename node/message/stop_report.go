package message

import (
	"errors"
	"maps"
	"slices"
	"time"
)

// MaxSaveTime is how long a stopping shard may spend on checkpoints of its logs.
const MaxSaveTime = 4 * time.Second

// StopReport is the result of closing the logs of a shard.
type StopReport struct {
	Err             error
	UnsavedLogs     int // logs closed without a checkpoint
	ManifestEntries EntriesByDir
}

// EntriesByDir has the manifest entries of closed logs, by log directory path.
type EntriesByDir map[string][]byte

// Add returns the combined report of two shards.
func (r StopReport) Add(o StopReport) StopReport {
	for _, dir := range slices.Sorted(maps.Keys(o.ManifestEntries)) {
		r.ManifestEntries[dir] = append(r.ManifestEntries[dir], o.ManifestEntries[dir]...)
	}
	return StopReport{errors.Join(r.Err, o.Err), r.UnsavedLogs + o.UnsavedLogs, r.ManifestEntries}
}
