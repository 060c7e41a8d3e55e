package group

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// generationWith returns the record of a generation with two members, as earlier versions wrote it.
func generationWith(leader, protocol string) Record {
	v := kmsg.GroupMetadataValue{Version: classicMetadataVersion, ProtocolType: "consumer", Generation: 1,
		Protocol: &protocol, Leader: &leader}
	for _, id := range []string{leader, "second"} {
		member := kmsg.GroupMetadataValueMember{MemberID: id, ClientID: longestString, SessionTimeoutMillis: 10_000}
		v.Members = append(v.Members, member)
	}
	return Record{Key: classicKey(testGroup).AppendTo(nil), Value: v.AppendTo(nil)}
}

func TestGroupWithAnOverflowedLengthLosesItsMembersAndKeepsItsOffsets(t *testing.T) {
	for name, r := range map[string]Record{
		"negative length":          generationWith(strings.Repeat("c", 32804), "range"),
		"rest reads as no members": generationWith(strings.Repeat("\x00", 32804), "range"),
		"length of null":           generationWith(strings.Repeat("c", 65535), "range"),
		"length wraps around":      generationWith("first", strings.Repeat("p", 140_000)),
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.createTopic("t", 1)
			h.send(commitOf(testGroup, 0))
			h.appendToLog(r)
			if got := lostMembersAfterReplay(h); !slices.Equal(got, []string{testGroup}) {
				t.Errorf("reported groups: %q", got)
			}
			h.loadCoordinator()
			h.advance(time.Hour)
			if h.c.groups[testGroup].memberCount() != 0 || len(h.c.Offsets(testGroup, 1)) != 1 {
				t.Error("the group has members, or has lost its offset")
			}
			if got := lostMembersAfterReplay(h); len(got) > 0 {
				t.Errorf("the record was not replaced: %q", got)
			}
		})
	}
}

func lostMembersAfterReplay(h *harness) []string {
	c := New(&h.config, h.topics, nil)
	if err := h.replayLog(c); err != nil {
		h.t.Fatal(err)
	}
	return c.GroupsWithLostMembers()
}

func TestOtherDamageOfALargeRecordStopsTheLoad(t *testing.T) {
	for _, leader := range []string{"first", strings.Repeat("c", 32804)} {
		r := generationWith(leader, "range")
		r.Value = r.Value[:len(r.Value)-1]
		if err := newHarness(t).c.Replay(r, Origin{}); err == nil {
			t.Errorf("a truncated record with a leader of %d bytes was loaded", len(leader))
		}
	}
}
