package meta

import (
	"cmp"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

func TestALevelIsFinalizedOnlyIfAllNodesSupportIt(t *testing.T) {
	type update = kmsg.UpdateFeaturesRequestFeatureUpdate
	set := func(feature string, level Level, upgradeType int8) update {
		return update{Feature: feature, MaxVersionLevel: int16(level), UpgradeType: upgradeType}
	}
	latest, release := set(LevelFeature, TestLevel, upgrade), set(metadataVersion, latestMetadataVersion, upgrade)
	for name, c := range map[string]struct {
		from, broker, voter Level // finalized; of the stopped broker 7; of controller 8. 0: FirstLevel
		updates             []update
		dryRun              bool
		want                Level
		message             string
	}{
		"by name":          {broker: TestLevel, voter: TestLevel, updates: []update{latest}, want: TestLevel},
		"by release":       {broker: TestLevel, voter: TestLevel, updates: []update{release}, want: TestLevel},
		"dry run":          {broker: TestLevel, voter: TestLevel, updates: []update{release}, dryRun: true},
		"release, but not": {updates: []update{release, set(LevelFeature, FirstLevel, upgrade)}},
		"again":            {from: TestLevel, voter: -1, updates: []update{release}, want: TestLevel},
		"old broker":       {voter: TestLevel, updates: []update{release}, message: "node 7 supports only level 1."},
		"old controller":   {broker: TestLevel, updates: []update{latest}, message: ": node 8 supports only level 1"},
		"stopped voter": {broker: TestLevel, voter: -1, updates: []update{latest}, dryRun: true,
			message: "node 8 is a voter and does not respond"},
		"unknown level": {updates: []update{set(LevelFeature, TestLevel+1, upgrade)},
			message: "the active controller"},
		"downgrade": {from: TestLevel, updates: []update{set(LevelFeature, FirstLevel, unsafeDowngrade)},
			want: TestLevel, message: "There is no downgrade"},
	} {
		c.from, c.want = cmp.Or(c.from, FirstLevel), cmp.Or(c.want, FirstLevel)
		c.broker, c.voter = cmp.Or(c.broker, FirstLevel), cmp.Or(c.voter, FirstLevel)
		im := NewImage()
		features := []FeatureRange{{metadataVersion, 7, latestMetadataVersion}, {LevelFeature, 0, int16(c.broker)}}
		replay(t, im, append(BootstrapRecords(1), LevelRecord(c.from))...)
		replay(t, im, &RegisterBrokerRecord{BrokerID: 7, Fenced: true, Features: features})
		settings, _, err := config.Load(nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		settings.HasTestLevel = true
		d := NewController(im, settings, rand.New(rand.NewPCG(0, 0)))
		d.SupportedLevels = func() map[int32]Level { return map[int32]Level{8: c.voter} }
		req := &kmsg.UpdateFeaturesRequest{Version: 2, FeatureUpdates: c.updates, ValidateOnly: c.dryRun}
		records, resp := d.UpdateFeatures(req)
		replay(t, im, records...)
		message := ""
		if resp.ErrorMessage != nil {
			message = *resp.ErrorMessage
		}
		if im.Level() != c.want || (resp.ErrorCode == 0) != (c.message == "") || !strings.Contains(message, c.message) {
			t.Errorf("%s: level %d, error %d: %s", name, im.Level(), resp.ErrorCode, message)
		}
	}
}

func TestARecordIsRefusedBeforeItsLevelIsFinalized(t *testing.T) {
	im, level := NewImage(), LevelRecord(TestLevel)
	if im.CheckLevels([]Record{&testRecord{}, level}) == nil {
		t.Error("it is accepted before the level")
	}
	if err := im.CheckLevels([]Record{&NoOpRecord{}, level, &testRecord{}}); err != nil {
		t.Error(err)
	}
}

func TestRecordsOfANewerBinaryDifferFromDamagedOnes(t *testing.T) {
	for value, want := range map[string]string{
		string(Encode(nil, LevelRecord(LatestLevel))): "",
		string(Encode(nil, LevelRecord(99))):          "the finalized level 99",
		string(Encode(nil, &testRecord{})):            "a record of type 32000",
		"\x01\x63\x00\x00":                            "a record of type 99",
		"\x01\x14\x01\x00":                            "a record of type 20, version 1",
		"\x02\x14\x00\x00":                            "a record of frame version 2",
		"\x01\x0c\x00":                                "",
		"\x01":                                        "",
	} {
		if got := NeedsNewerBinary([]byte(value), LatestLevel); got != want {
			t.Errorf("%q: %q", value, got)
		}
	}
}
