package group

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/group/assign"
)

// kafkaShareRecords are keys and values in hex. GroupCoordinatorRecordSerde of Kafka 4.4.0 parses them, and writes the
// same bytes.
var kafkaShareRecords = []string{
	"000a00016700016d 000002720263032f6802027400",
	"000b000167 000000000003000000000000000900",
	"000c000167 0000000000030100080000000000000009",
	"000d00016700016d 000002010000000000000000000000000000000300000000000000040000",
	"000e00016700016d 000000000003000000020002010000000000000000000000000000000300000000000000040000",
	"000f000167 000002010000000000000000000000000000000274020000000100020100000000000000000000000000000002740300" +
		"0000000000000400020200000000000000000000000000000002750000",
}

func exampleShareRecords() []Record {
	t, u := env.UUID{1}, env.UUID{2}
	target := assign.Assignment{{ID: t, Partitions: []int32{0, 4}}}
	member := memberMetadata{rackID: new("r"), client: Caller{ClientID: "c", Host: "/h"}, topics: []string{"t"}}
	current := currentAssignment{epoch: 3, previousEpoch: 2, assigned: assignedInEpoch(partitionsOf(target), 0)}
	return []Record{
		member.shareRecord("g", "m"), groupMetadata{3, 9}.shareRecord("g"), targetMetadata{3, 9}.shareRecord("g"),
		withType(keyShareTargetAssignment, targetRecord("g", "m", target)), current.shareRecord("g", "m"),
		stateTopics{
			t: {topicKey: topicKey{"t", t}, initializing: []int32{1}, initialized: []int32{0, 4}},
			u: {topicKey: topicKey{"u", u}, isDeleting: true},
		}.record("g"),
	}
}

func TestShareRecordsAreThoseOfKafka(t *testing.T) {
	for i, r := range exampleShareRecords() {
		if got := fmt.Sprintf("%x %x", r.Key, r.Value); got != kafkaShareRecords[i] {
			t.Errorf("got %q, want %q", got, kafkaShareRecords[i])
		}
	}
}

// Kafka lists a partition twice while its offset is altered. Initializing it again would lose the group's progress.
func TestAPartitionThatKafkaListsTwiceCountsAsInitialized(t *testing.T) {
	key := topicKey{"t", env.UUID{1}}
	got, err := parseStateTopics(stateTopics{key.id: {key, []int32{1, 0}, []int32{2, 0}, true}}.record("g").Value)
	want := stateTopics{key.id: {key, []int32{1}, []int32{0, 2}, false}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatal(got, err)
	}
}

func FuzzAShareGroupRunsOnAnyReadableRecord(f *testing.F) {
	for _, r := range exampleShareRecords() {
		f.Add(r.Key[1], r.Value)
	}
	f.Fuzz(func(t *testing.T, kind byte, value []byte) {
		h := newShareHarness(t)
		h.topics["t"] = testTopic{env.UUID{1}, 5}
		r := consumerTombstone(keyShareMemberMetadata+int16((kind-keyShareMemberMetadata)%6), testGroup, "m")
		r.Value = value
		if err := h.c.Replay(r, Origin{}); err != nil {
			return
		}
		h.appendToLog(append(exampleShareRecords(), r)...)
		h.failOver()
		h.converge("a", "t")
		h.advance(time.Minute)
		h.deleteGroup()
		h.deliverAll()
	})
}
