package streams_test

import (
	"fmt"
	"reflect"
	"regexp"
	"testing"
	"time"

	"odradek/streams"
)

type (
	stream = streams.Stream[string, string]
	table  = streams.Table[string, string]
	record = streams.Record[string, string]
)

var (
	topic = streams.NewTopic[string, string]
	store = streams.NewStore[string, string]

	in, other, out = topic("in"), topic("other"), topic("out")
)

func at(ms int) time.Time { return time.UnixMilli(int64(ms)).UTC() }

// describe returns the key, the value and the time of each record.
func describe(records []record) (lines []string) {
	for _, r := range records {
		if r.NoKey {
			r.Key += "null"
		}
		if r.Deleted {
			r.Value += "null"
		}
		lines = append(lines, fmt.Sprint(r.Key, " ", r.Value, " ", r.Time.UnixMilli()))
	}
	return lines
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("\n got %v\nwant %v", got, want)
	}
}

func failsWith(t *testing.T, err error, pattern string) {
	t.Helper()
	if err == nil || !regexp.MustCompile(pattern).MatchString(err.Error()) {
		t.Fatalf("\n got %v\nwant %s", err, pattern)
	}
}
