package invariant

import (
	"testing"

	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/record"
)

func TestFilesThatTheFirstReleaseCannotReadAreFound(t *testing.T) {
	log := func(values ...[]byte) string {
		b := record.NewBuilder(nil)
		for _, v := range values {
			b.Append(record.Record{Value: v})
		}
		batch, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		return string(batch)
	}
	level, unknown := meta.Encode(nil, meta.LevelRecord(meta.LatestLevel)), []byte{1, 99, 0, 0}
	for _, c := range []struct {
		name, content string
		isNewer       bool
	}{
		{"meta.properties", string(logdir.MetaProperties{}.Encode()), false},
		{"meta.properties", string(logdir.MetaProperties{Level: 1}.Encode()), true},
		{"odradek-manifest", "ODRMNFT2", false},
		{"odradek-manifest", "ODRMNFT3", true},
		{"quorum-state", `{"data_version":2,"commitIndex":1}`, true},
		{"0.log", log(meta.Encode(nil, &meta.NoOpRecord{})), false},
		{"0.log", log([]byte{1, 20, 1, 0}), true},
		{"0.checkpoint", log(unknown, level), true},
		{"0.log", log(level, unknown), false},
	} {
		if reason := newerThanFirstRelease(c.name, []byte(c.content)); (reason != "") != c.isNewer {
			t.Errorf("%s with %q: %q", c.name, c.content, reason)
		}
	}
}
