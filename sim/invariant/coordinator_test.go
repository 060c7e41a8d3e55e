package invariant

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/record"
	"odradek/node/wire"
)

// nameOf returns the name of a violation, or "" for nil.
func nameOf(err error) string {
	if err == nil {
		return ""
	}
	name, _, _ := strings.Cut(err.Error(), ":")
	return name
}

// groupEntry returns a record of the group "g". An epoch below 0 makes a tombstone.
func groupEntry(kind int16, member string, epoch int32, partitions ...int32) (e logEntry) {
	e.Key = kbin.AppendString(kbin.AppendString(kbin.AppendInt16(nil, kind), "g"), member)
	if epoch < 0 {
		return e
	}
	e.Value = append(kbin.AppendInt32([]byte{0, 0}, epoch), 0, 0, 0, 0, 0)
	e.Value = kbin.AppendUuid(kbin.AppendCompactArrayLen(e.Value, 1), [16]byte{1})
	e.Value = kbin.AppendCompactArrayLen(e.Value, len(partitions))
	for _, index := range partitions {
		e.Value = kbin.AppendInt32(e.Value, index)
	}
	e.Value = kbin.AppendCompactArrayLen(append(e.Value, 0), 0)
	return e
}

func inTransaction(e logEntry) logEntry {
	e.Producer = &coordinator.Producer{ID: 7}
	return e
}

func markerEntry(kind record.ControlType) logEntry {
	return inTransaction(logEntry{marker: &coordinator.Marker{Type: kind}})
}

func TestEachRuleOfGroupsCanFail(t *testing.T) {
	const tombstone = -1
	offset, deletion := groupEntry(offsetRecord, "t", 1), groupEntry(consumerRecord, "", tombstone)
	removal, noTarget := groupEntry(memberRecord, "a", tombstone), groupEntry(targetRecord, "", tombstone)
	for _, c := range []struct {
		want    string
		batches []logEntry // of one record each
	}{
		{"", []logEntry{removal, groupEntry(memberRecord, "a", 3, 0), groupEntry(memberRecord, "b", 3, 1)}},
		{"", []logEntry{inTransaction(offset), markerEntry(record.Abort), removal, noTarget, deletion}},
		{"offsets-without-group", []logEntry{offset, deletion}},
		{"offsets-without-group", []logEntry{inTransaction(offset), deletion}},
		{"offsets-without-group", []logEntry{inTransaction(offset), markerEntry(record.Commit), deletion}},
		{"group-epoch-fell", []logEntry{groupEntry(targetRecord, "", 2)}},
		{"epochs-out-of-order", []logEntry{groupEntry(targetRecord, "", 4)}},
		{"epochs-out-of-order", []logEntry{groupEntry(memberRecord, "b", 4)}},
		{"member-epoch-reused", []logEntry{groupEntry(memberRecord, "a", 1)}},
		{"member-epoch-reused", []logEntry{removal, groupEntry(memberRecord, "a", 2)}},
		{"two-owners", []logEntry{groupEntry(memberRecord, "b", 3, 1, 0)}},
	} {
		m := newGroupRecords()
		m.apply(groupEntry(consumerRecord, "", 3))
		m.apply(groupEntry(targetRecord, "", 3))
		m.apply(groupEntry(memberRecord, "a", 2, 0))
		err := m.checkBatch()
		for i := 0; err == nil && i < len(c.batches); i++ {
			m.apply(c.batches[i])
			err = m.checkBatch()
		}
		if nameOf(err) != c.want {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

// shareSnapshot returns the beginning of a ShareSnapshot of partition 0 in the group "g".
func shareSnapshot(x shareEpochs) (e logEntry) {
	e.Key = append(kbin.AppendString([]byte{0, 0}, "g"), make([]byte, 20)...)
	e.Value = kbin.AppendInt64(kbin.AppendInt32(kbin.AppendInt32(make([]byte, 6), x.State), x.Leader), x.Start)
	return e
}

func TestTheStateOfASharePartitionOnlyGrows(t *testing.T) {
	const fails = "share-state-went-back"
	for next, want := range map[shareEpochs]string{
		{2, 5, 10}: "", {3, 5, 0}: "", {1, 5, 10}: fails, {3, 4, 10}: fails, {2, 5, 9}: fails,
	} {
		m := &shareRecords{partitions: map[shareKey]shareEpochs{}}
		m.apply(shareSnapshot(shareEpochs{2, 5, 10}))
		m.apply(shareSnapshot(next))
		if err := m.checkBatch(); nameOf(err) != want {
			t.Errorf("%+v: got %v, want %q", next, err, want)
		}
	}
}

func TestAStaleWriteOfASharePartitionMustBeRefused(t *testing.T) {
	const fails = "stale-share-request"
	m := &shareRecords{partitions: map[shareKey]shareEpochs{{Group: "g"}: {State: 2, Leader: 5}}}
	for epochs, want := range map[shareEpochs]string{{2, 5, 0}: "", {2, 4, 0}: fails, {1, 5, 0}: fails} {
		req := &kmsg.WriteShareGroupStateRequest{GroupID: "g", Topics: []kmsg.WriteShareGroupStateRequestTopic{{
			Partitions: []kmsg.WriteShareGroupStateRequestTopicPartition{
				{StateEpoch: epochs.State, LeaderEpoch: epochs.Leader},
			},
		}}}
		if err := m.checkResponse(req, wire.ErrorResponse(req, 0)); nameOf(err) != want {
			t.Errorf("%+v is accepted: got %v, want %q", epochs, err, want)
		}
		if err := m.checkResponse(req, wire.ErrorResponse(req, kerr.FencedLeaderEpoch.Code)); err != nil {
			t.Errorf("%+v is refused: %v", epochs, err)
		}
	}
}

func TestAResponseNeedsARequestThatHasNone(t *testing.T) {
	heartbeat, commit := &kmsg.HeartbeatResponse{}, &kmsg.OffsetCommitResponse{}
	for _, c := range []struct {
		want      string
		responses []coordinator.Response
	}{
		{"", []coordinator.Response{{To: 1, Response: heartbeat}}},
		{"response-without-request", []coordinator.Response{{To: 1, Response: commit}}},
		{"response-without-request", slices.Repeat([]coordinator.Response{{To: 1, Response: heartbeat}}, 2)},
	} {
		steps := &coordinatorSteps{checker: &Checker{}, requests: map[coordinator.Token]int16{1: heartbeat.Key()}}
		steps.end(&coordinator.Outcome{Responses: c.responses})
		if err := steps.checker.brokenRule; nameOf(err) != c.want {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

func TestCompactionOfACoordinatorsLogEndsAtAnOpenTransaction(t *testing.T) {
	a := func(epoch int32) logEntry { return groupEntry(offsetRecord, "a", epoch) }
	deleted, abort := groupEntry(offsetRecord, "b", -1), markerEntry(record.Abort)
	log := []logEntry{a(1), a(2), inTransaction(a(3)), abort, deleted, inTransaction(a(4)), a(5)}
	want := []logEntry{a(2), abort, inTransaction(a(4)), a(5)}
	if got := compact(log, false); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := compact(log, true); len(got) != len(want)+1 {
		t.Errorf("with the tombstone there are %d entries", len(got))
	}
}

func TestAComparisonNamesTheFirstDifference(t *testing.T) {
	type state struct{ byID map[string]*[]int }
	running := state{map[string]*[]int{"a": {1, 2}, "b": {}}}
	for want, loaded := range map[string]map[string]*[]int{
		"":                                       {"a": {1, 2}, "b": new([]int)},
		`.byID["a"][1] is 3 instead of 2`:        {"a": {1, 3}},
		`.byID["a"] has 1 elements instead of 2`: {"a": {1}},
		`.byID["b"] is missing`:                  {"a": {1, 2}},
		`.byID["c"] exists, but did not before`:  {"a": {1, 2}, "b": {}, "c": {}},
	} {
		c := comparison{fields: map[reflect.Type][]int{}}
		if got := strings.TrimPrefix(c.between(running, state{loaded}), "invariant.state"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
