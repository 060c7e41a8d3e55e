package config

import "odradek/node/record"

// Topic returns the effective configuration of a topic with these overrides.
func (b *Broker) Topic(overrides map[string]string) Topic {
	v := topicView{b, overrides}
	t := Topic{
		MaxMessageBytes:      int(v.intValue("max.message.bytes")),
		MaxDecompressedBytes: int(v.intValue("max.decompressed.message.bytes")),
		CompressionType:      record.CompressionType(v.get("compression.type").(string)),
		TimestampBeforeMaxMs: v.intValue("message.timestamp.before.max.ms"),
		TimestampAfterMaxMs:  v.intValue("message.timestamp.after.max.ms"),
		Compact:              v.listContains("cleanup.policy", "compact"),
		Delete:               v.listContains("cleanup.policy", "delete"),
		MinInsyncReplicas:    int(v.intValue("min.insync.replicas")),
		UncleanElection:      v.boolValue("unclean.leader.election.enable"),
		TakesDeadLetters:     v.boolValue("errors.deadletterqueue.group.enable"),

		LeaderThrottled:   Throttled(v.listValue("leader.replication.throttled.replicas")),
		FollowerThrottled: Throttled(v.listValue("follower.replication.throttled.replicas")),

		SegmentBytes:       v.segmentBytes(),
		SegmentMs:          v.intValue("segment.ms"),
		SegmentJitterMs:    v.intValue("segment.jitter.ms"),
		SegmentIndexBytes:  v.intValue("segment.index.bytes"),
		IndexIntervalBytes: v.intValue("index.interval.bytes"),
		RetentionMs:        v.intValue("retention.ms"),
		RetentionBytes:     v.intValue("retention.bytes"),
		FlushMessages:      v.intValue("flush.messages"),
		FlushMs:            v.intValue("flush.ms"),
		FileDeleteDelayMs:  v.intValue("file.delete.delay.ms"),
		Preallocate:        v.boolValue("preallocate"),

		DeleteRetentionMs:      v.intValue("delete.retention.ms"),
		MinCompactionLagMs:     v.intValue("min.compaction.lag.ms"),
		MaxCompactionLagMs:     v.intValue("max.compaction.lag.ms"),
		MinCleanableDirtyRatio: v.get("min.cleanable.dirty.ratio").(float64),
	}
	t.Levels, t.Tiering = v.levels(), v.tiering()
	t.Compact = t.Compact && !t.Tiering.IsEnabled // the default of the brokers may have changed since
	if v.get("message.timestamp.type") == "LogAppendTime" {
		t.TimestampType = record.LogAppendTime
	}
	return t
}

// segmentBytes returns segment.bytes. Tests can set internal.segment.bytes to get smaller
// segments.
func (t topicView) segmentBytes() int64 {
	if n, ok := t.get("internal.segment.bytes").(int64); ok {
		return n
	}
	return t.intValue("segment.bytes")
}

// levels returns the compression levels.
func (t topicView) levels() record.Levels {
	return record.Levels{
		Gzip: int(t.intValue("compression.gzip.level")),
		LZ4:  int(t.intValue("compression.lz4.level")),
		Zstd: int(t.intValue("compression.zstd.level")),
	}
}
