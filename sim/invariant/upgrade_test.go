package invariant

import (
	"testing"

	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/record"
)

func TestFilesThatThePreviousBinaryCannotReadAreFound(t *testing.T) {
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
	properties := func(level meta.Level) string {
		return string(logdir.MetaProperties{ClusterID: "c", Level: int16(level)}.Encode())
	}
	level, unknown := meta.Encode(nil, meta.LevelRecord(meta.TestLevel)), []byte{1, 99, 0, 0}
	for _, c := range []struct {
		name, content string
		isNewer       bool
	}{
		{"meta.properties", properties(meta.LatestLevel), false},
		{"meta.properties", properties(meta.TestLevel), true},
		{"0.log", log(meta.Encode(nil, &meta.NoOpRecord{})), false},
		{"0.log", log([]byte{1, 20, 1, 0}), true},
		{"0.checkpoint", log(unknown, level), true},
		{"0.log", log(level, unknown), false},
	} {
		if reason := newerFormat(c.name, []byte(c.content)); (reason != "") != c.isNewer {
			t.Errorf("%s with %q: %q", c.name, c.content, reason)
		}
	}
}
