package storage

import (
	"math"

	"odradek/node/storage/compact"
)

// Config is the part of a topic's configuration that a log uses. It may be changed in place
// between steps.
type Config struct {
	SegmentBytes    int64 // segment.bytes
	SegmentMs       int64 // segment.ms
	SegmentJitterMs int64 // segment.jitter.ms
	IndexInterval   int64 // index.interval.bytes
	MaxIndexBytes   int64 // segment.index.bytes
	RetentionMs     int64 // retention.ms; -1: unlimited
	RetentionBytes  int64 // retention.bytes; -1: unlimited
	FlushMessages   int64 // flush.messages; 1: sync before every acknowledgement
	FlushMs         int64 // flush.ms; with a larger FlushMessages, sync at least this often
	IsTiered        bool  // the limits of retention are local.retention.*, and it deletes only what is uploaded

	// DeletesActiveSegment means that the last segment ends, and so is deleted, when the start passes all its records.
	DeletesActiveSegment bool

	compact.Policy
}

// DefaultConfig returns Kafka's defaults, except that every record is synced before it is
// acknowledged.
func DefaultConfig() Config {
	return Config{
		SegmentBytes:   1 << 30,
		SegmentMs:      7 * 24 * 3600 * 1000,
		IndexInterval:  4096,
		MaxIndexBytes:  10 << 20,
		RetentionMs:    7 * 24 * 3600 * 1000,
		RetentionBytes: -1,
		FlushMessages:  1,
		FlushMs:        math.MaxInt64,

		Policy: compact.Policy{
			MinDirtyRatio:      0.5,
			MaxCompactionLagMs: math.MaxInt64,
			DeleteRetentionMs:  24 * 3600 * 1000,
		},
	}
}

// acksBeforeSync reports whether records are acknowledged before they are synced.
func (c *Config) acksBeforeSync() bool { return c.FlushMessages > 1 }
