package config

import "github.com/twmb/franz-go/pkg/kerr"

// Tiering is the configuration of a topic for tiered storage (KIP-405, KIP-950, KIP-1241). Values that refer to another
// setting are resolved. -1 means no limit.
type Tiering struct {
	IsEnabled           bool // remote.storage.enable
	IsCopyDisabled      bool // remote.log.copy.disable
	LocalRetentionMs    int64
	LocalRetentionBytes int64
	CopyLagMs           int64
	CopyLagBytes        int64
}

// Values that refer to another setting.
const (
	asTotalRetention = -2 // in local.retention.*
	asLocalRetention = -1 // in remote.copy.lag.*
)

func (t topicView) tiering() Tiering {
	return Tiering{
		IsEnabled: t.boolValue("remote.storage.enable"), IsCopyDisabled: t.boolValue("remote.log.copy.disable"),
		LocalRetentionMs: t.localRetention("ms"), LocalRetentionBytes: t.localRetention("bytes"),
		CopyLagMs: t.copyLag("ms"), CopyLagBytes: t.copyLag("bytes"),
	}
}

// localRetention returns local.retention.ms or local.retention.bytes.
func (t topicView) localRetention(unit string) int64 {
	if n := t.intValue("local.retention." + unit); n != asTotalRetention {
		return n
	}
	return max(t.intValue("retention."+unit), -1)
}

// copyLag returns remote.copy.lag.ms or remote.copy.lag.bytes.
func (t topicView) copyLag(unit string) int64 {
	if n := t.intValue("remote.copy.lag." + unit); n != asLocalRetention {
		return n
	}
	return t.localRetention(unit)
}

// HasStore reports whether the node has an object store.
func (b *Broker) HasStore() bool { return b.Text(OdradekRemoteURL) != "" }

// ValidateTiering checks a change of a topic's overrides that ValidateTopic has accepted. old is nil for a new topic.
// obstacle is why the cluster cannot use its store now, or "". The error is a *ValidationError with INVALID_CONFIG.
func (b *Broker) ValidateTiering(old, next map[string]string, obstacle string) error {
	v := topicView{b, next}
	was, is := topicView{b, old}.boolValue("remote.storage.enable"), v.boolValue("remote.storage.enable")
	switch {
	case was && !is && !v.boolValue("remote.log.delete.on.disable"):
		return invalid(kerr.InvalidConfig, "remote.storage.enable=false deletes the uploaded records: confirm it with "+
			"remote.log.delete.on.disable=true, or keep them and stop the uploads with remote.log.copy.disable=true")
	case is && !was && obstacle != "":
		return invalid(kerr.InvalidConfig, "remote.storage.enable: %s", obstacle)
	}
	return nil
}

// validateTiered checks the configs of a topic with remote.storage.enable.
func (t topicView) validateTiered() error {
	if t.listContains("cleanup.policy", "compact") {
		return invalid(kerr.InvalidConfig, "remote.storage.enable is not possible with cleanup.policy=compact")
	}
	exceeds := func(n, limit int64) bool { return limit >= 0 && (n < 0 || n > limit) }
	for _, unit := range []string{"ms", "bytes"} {
		total, local, lag := max(t.intValue("retention."+unit), -1), t.localRetention(unit), t.copyLag(unit)
		switch {
		case exceeds(local, total):
			return invalid(kerr.InvalidConfig, "local.retention.%s (%d) must not keep more than retention.%s (%d)",
				unit, local, unit, total)
		case exceeds(lag, local):
			return invalid(kerr.InvalidConfig, "remote.copy.lag.%s (%d) must not exceed the local retention (%d)",
				unit, lag, local)
		case t.boolValue("remote.log.copy.disable") && local != total:
			return invalid(kerr.InvalidConfig,
				"with remote.log.copy.disable, local.retention.%s must be -2 or equal to retention.%s", unit, unit)
		}
	}
	return nil
}
