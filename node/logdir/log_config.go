package logdir

import (
	"odradek/node/config"
	"odradek/node/storage"
)

// LogConfig returns the part of a topic's configuration that its logs use.
func LogConfig(c *config.Topic) storage.Config {
	l := storage.DefaultConfig()
	l.SegmentBytes, l.SegmentMs, l.SegmentJitterMs = c.SegmentBytes, c.SegmentMs, c.SegmentJitterMs
	l.IndexInterval, l.MaxIndexBytes = c.IndexIntervalBytes, c.SegmentIndexBytes
	l.RetentionMs, l.RetentionBytes = c.RetentionMs, c.RetentionBytes
	l.FlushMessages = c.FlushMessages
	l.FlushMs = c.FlushMs
	l.Compact, l.MinDirtyRatio, l.DeleteRetentionMs = c.Compact, c.MinCleanableDirtyRatio, c.DeleteRetentionMs
	l.MinCompactionLagMs, l.MaxCompactionLagMs = c.MinCompactionLagMs, c.MaxCompactionLagMs
	if !c.Delete {
		l.RetentionMs, l.RetentionBytes = -1, -1
	}
	if t := &c.Tiering; t.IsEnabled && !t.IsCopyDisabled {
		l.RetentionMs, l.RetentionBytes, l.IsTiered = t.LocalRetentionMs, t.LocalRetentionBytes, true
	}
	return l
}
