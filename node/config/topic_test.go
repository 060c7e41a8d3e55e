package config

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"odradek/node/record"
)

func TestATopicHasKafkasDefaultsButForTheSync(t *testing.T) {
	want := Topic{
		MaxMessageBytes:        1048588,
		MaxDecompressedBytes:   math.MaxInt32 - 8,
		CompressionType:        record.Producer,
		Levels:                 record.Levels{Gzip: -1, LZ4: 9, Zstd: 3},
		TimestampBeforeMaxMs:   math.MaxInt64,
		TimestampAfterMaxMs:    3600000,
		Delete:                 true,
		MinInsyncReplicas:      1,
		SegmentBytes:           1 << 30,
		SegmentMs:              604800000,
		SegmentIndexBytes:      10 << 20,
		IndexIntervalBytes:     4096,
		RetentionMs:            604800000,
		RetentionBytes:         -1,
		FlushMessages:          1,
		FlushMs:                math.MaxInt64,
		FileDeleteDelayMs:      60000,
		DeleteRetentionMs:      86400000,
		MaxCompactionLagMs:     math.MaxInt64,
		MinCleanableDirtyRatio: 0.5,
		Tiering:                Tiering{LocalRetentionMs: 604800000, LocalRetentionBytes: -1, CopyLagBytes: -1},
	}
	if diff := cmp.Diff(want, new(Broker).Topic(nil)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestATopicTakesTheStrongestOfAllPlaces(t *testing.T) {
	b := mustLoad(t, "log.retention.hours=3")
	retention := func(b *Broker, overrides map[string]string) int64 { return b.Topic(overrides).RetentionMs }
	ms := func(v string) map[string]string { return map[string]string{"log.retention.ms": v} }
	for name, c := range map[string]struct{ got, want int64 }{
		"nothing given": {retention(new(Broker), nil), 168 * hour},
		"hours":         {retention(b, nil), 3 * hour},
		"minutes": {
			retention(mustLoad(t, "log.retention.hours=3\nlog.retention.minutes=5"), nil), 5 * minute,
		},
		"for ever":    {retention(mustLoad(t, "log.retention.minutes=-7"), nil), -1},
		"all brokers": {retention(b.WithDynamic(ms("20"), nil), nil), 20},
		"this broker": {retention(b.WithDynamic(ms("20"), ms("10")), nil), 10},
		"the topic": {
			retention(b.WithDynamic(ms("20"), ms("10")), map[string]string{"retention.ms": "1"}), 1,
		},
		"an unreadable topic": {retention(b, map[string]string{"retention.ms": "soon"}), 3 * hour},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d, not %d", name, c.got, c.want)
		}
	}
}

func TestATopicsOverridesAreTyped(t *testing.T) {
	got := new(Broker).Topic(map[string]string{
		"cleanup.policy":                 " compact ",
		"compression.type":               "zstd",
		"compression.zstd.level":         "7",
		"segment.bytes":                  "+1048576",
		"message.timestamp.type":         "LogAppendTime",
		"unclean.leader.election.enable": "TRUE",
		"internal.segment.bytes":         "100",
		"min.insync.replicas":            "2",
		"preallocate":                    "true",
		"no.such":                        "x",
	})
	if !got.Compact || got.Delete || got.CompressionType != "zstd" || got.Levels.Zstd != 7 || got.SegmentBytes != 100 {
		t.Errorf("%+v", got)
	}
	if got.TimestampType != record.LogAppendTime || !got.UncleanElection || got.MinInsyncReplicas != 2 ||
		!got.Preallocate {
		t.Errorf("%+v", got)
	}
}

func TestDynamicConfigsAreFollowedAndTheRestStays(t *testing.T) {
	b := &Broker{NodeID: 9, NumPartitions: 4}
	next := b.WithDynamic(map[string]string{"producer.id.expiration.ms": "5"}, map[string]string{"num.partitions": "8"})
	if next.ProducerExpirationMs != 5 || next.NodeID != 9 || next.NumPartitions != 4 {
		t.Errorf("%+v", next)
	}
	if b.ProducerExpirationMs != 0 {
		t.Errorf("the old one changed: %+v", b)
	}
}

func TestTieringIsSwitchedOffOnlyWithAConfirmation(t *testing.T) {
	b, tiered := mustLoad(t, "odradek.remote.url=s3://bucket"), map[string]string{"remote.storage.enable": "true"}
	if b.ValidateTiering(tiered, nil, "") == nil {
		t.Error("the uploaded records would be deleted")
	}
	if err := b.ValidateTiering(tiered, map[string]string{"remote.log.delete.on.disable": "true"}, ""); err != nil {
		t.Error(err)
	}
}
