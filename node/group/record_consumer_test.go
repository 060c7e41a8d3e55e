package group

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"odradek/node/env"
	"odradek/node/group/assign"
)

func drawAssignedPartitions(t *rapid.T) assignedPartitions {
	return rapid.Custom(func(t *rapid.T) assignedPartitions {
		var h assignedPartitions
		for range rapid.IntRange(0, 6).Draw(t, "partitions") {
			at := topicIDPartition{
				env.UUID{15: rapid.Byte().Draw(t, "topic")}, rapid.Int32Range(0, 3).Draw(t, "partition"),
			}
			h = h.union(assignedPartitions{{at, rapid.Int32().Draw(t, "since")}})
		}
		return h
	}).Draw(t, "holding")
}

func drawOptionalString(t *rapid.T) *string {
	return rapid.Ptr(rapid.String(), true).Draw(t, "text")
}

func drawMemberMetadata(t *rapid.T) memberMetadata {
	v := memberMetadata{
		instanceID:         drawOptionalString(t),
		rackID:             drawOptionalString(t),
		assignor:           drawOptionalString(t),
		client:             Caller{ClientID: rapid.String().Draw(t, "client"), Host: rapid.String().Draw(t, "host")},
		regex:              rapid.String().Draw(t, "regex"),
		rebalanceTimeoutMs: rapid.Int32().Draw(t, "ms"),
		topics:             sortedUnique(rapid.SliceOf(rapid.String()).Draw(t, "topics")),
	}
	if rapid.Bool().Draw(t, "classic") {
		v.classic = &classicMemberMetadata{sessionTimeoutMs: rapid.Int32().Draw(t, "ms")}
		for range rapid.IntRange(0, 2).Draw(t, "protocols") {
			v.classic.protocols = append(v.classic.protocols, kmsg.JoinGroupRequestProtocol{
				Name: rapid.String().Draw(t, "name"), Metadata: rapid.SliceOf(rapid.Byte()).Draw(t, "metadata")})
		}
	}
	return v
}

func TestConsumerGroupRecordsAreReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		epoch := groupMetadata{rapid.Int32().Draw(t, "epoch"), rapid.Int64().Draw(t, "hash")}
		target := targetMetadata{rapid.Int32().Draw(t, "epoch"), rapid.Int64().Draw(t, "made")}
		says := drawMemberMetadata(t)
		next := currentAssignment{
			rapid.Int32().Draw(t, "epoch"), rapid.Int32().Draw(t, "epoch"),
			memberState(rapid.Int8Range(0, 3).Draw(t, "phase")), drawAssignedPartitions(t), drawAssignedPartitions(t),
		}
		match := resolvedRegex{
			sortedUnique(rapid.SliceOf(rapid.String()).Draw(t, "topics")), rapid.Int64().Draw(t, "at"),
		}
		wanted := drawAssignedPartitions(t).assignment()
		h := newHarness(t)
		for _, r := range []Record{epoch.record("g"), target.record("g"), next.record("g", "m"),
			says.record("g", "m"),
			match.record("g", "r"), targetRecord("g", "m", wanted)} {
			if err := h.c.Replay(r, Origin{}); err != nil {
				t.Fatalf("%v: %v", r, err)
			}
		}
		g := h.c.groups["g"].(*consumerGroup)
		m := g.members["m"]
		got := []any{
			g.metadata, g.target, m.metadata, m.current, g.subscriptions.resolved["r"], g.targetAssignments["m"],
		}
		if want := []any{epoch, target, says, next, match, wanted}; !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v became %+v", want, got)
		}
	})
}

func TestRecordsAreThoseOfKafka(t *testing.T) {
	text := func(s string) *string { return &s }
	topic := env.UUID{0: 1, 15: 2}
	says := memberMetadata{
		instanceID:         text("i"),
		client:             Caller{ClientID: "c", Host: "/h"},
		topics:             []string{"a", "b"},
		regex:              "r.*",
		rebalanceTimeoutMs: 5,
		assignor:           text("range"),
		classic: &classicMemberMetadata{
			sessionTimeoutMs: 7, protocols: []kmsg.JoinGroupRequestProtocol{{Name: "p", Metadata: []byte{1, 2}}},
		},
	}
	consumer := memberMetadata{client: says.client, topics: []string{"a"}, rebalanceTimeoutMs: 5}
	next := currentAssignment{
		3, 2, unrevokedPartitions, assignedPartitions{{topicIDPartition{topic, 0}, 1}, {topicIDPartition{topic, 4}, 3}},
		assignedPartitions{{topicIDPartition{topic, 1}, 2}},
	}
	for name, r := range map[string]Record{
		"epoch":              groupMetadata{3, 9}.record("g"),
		"target":             targetMetadata{3, 9}.record("g"),
		"member":             says.record("g", "m"),
		"consumer member":    consumer.record("g", "m"),
		"current":            next.record("g", "m"),
		"regex":              resolvedRegex{[]string{"a"}, 9}.record("g", "r"),
		"target of a member": targetRecord("g", "m", assign.Assignment{{ID: topic, Partitions: []int32{0, 4}}}),
	} {
		want := kafkaRecords[name]
		if !bytes.Equal(r.Key, mustDecodeHex(want[0])) || !bytes.Equal(r.Value, mustDecodeHex(want[1])) {
			t.Errorf("%s is {\"%x\", \"%x\"}, and Kafka's is %q", name, r.Key, r.Value, want)
		}
	}
}

// Records that Kafka wrote before 4.1 and 4.3 have no tagged fields.
func TestAPartitionWithoutAnEpochIsOfTheMembers(t *testing.T) {
	v := currentAssignment{epoch: 5, assigned: assignedPartitions{{topicIDPartition{env.UUID{1}, 2}, 5}}}
	r := v.record("g", "m")
	tag := []byte{1, 0, 5, 2, 0, 0, 0, 5}
	old := bytes.Replace(r.Value, tag, []byte{0}, 1)
	if got, err := parseCurrentAssignment(old); err != nil || len(old) == len(r.Value) || !got.equal(v) {
		t.Fatalf("%+v became %+v, %v", v, got, err)
	}
}

func FuzzAnyRecordIsReadOrRefused(f *testing.F) {
	for _, r := range kafkaRecords {
		f.Add(mustDecodeHex(r[0]), mustDecodeHex(r[1]))
	}
	f.Add([]byte{0, 4, 0, 1, 'g'}, []byte{0, 0, 1, 0})
	f.Fuzz(func(t *testing.T, key, value []byte) {
		h := newHarness(t)
		if err := h.c.Replay(Record{Key: key, Value: value}, Origin{}); err != nil {
			return
		}
		if err := h.c.Replay(Record{Key: key, Value: nil}, Origin{}); err != nil {
			t.Fatal(err)
		}
	})
}
