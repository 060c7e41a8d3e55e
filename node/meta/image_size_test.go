package meta

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/access"
	"odradek/node/access/quota"
	"odradek/node/env"
)

func sizeOf(im *Image) int { return int(im.owners.usage.Total()) }

func TestTheSizeOfAnImageDoesNotDependOnItsHistory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		im := NewImage()
		for range rapid.IntRange(1, 40).Draw(t, "changes") {
			replay(t, im, drawChange(t, im))
		}
		records := allRecords(im)
		if rebuilt := ImageFromSnapshot("", int64(len(records)), records); sizeOf(rebuilt) != sizeOf(im) {
			t.Fatalf("%d bytes, and %d after a snapshot", sizeOf(im), sizeOf(rebuilt))
		}
	})
}

func TestEachKindOfRecordCountsUntilItIsRemoved(t *testing.T) {
	name, id := strings.Repeat("x", 1000), env.UUID{1}
	user, key := []quota.Component{{Type: "user", Name: &name}}, quota.Produce.String()
	for _, c := range [][2]Record{
		{&ConfigRecord{ResourceGroup, name, "a", &name}, &ConfigRecord{ResourceGroup, name, "a", nil}},
		{&AccessControlEntryRecord{id, access.ACL{Name: name, Host: name}}, &RemoveAccessControlEntryRecord{id}},
		{&ClientQuotaRecord{user, key, 1, false}, &ClientQuotaRecord{user, key, 0, true}},
		{&CredentialRecord{NewCredential(name, 2, 1, []byte(name), nil)}, &RemoveCredentialRecord{name, 2}},
		{&TopicRecord{name, id}, &RemoveTopicRecord{id}},
	} {
		im := NewImage()
		replay(t, im, c[0])
		if sizeOf(im) < len(Encode(nil, c[0])) {
			t.Errorf("%T counts as %d bytes", c[0], sizeOf(im))
		}
		replay(t, im, c[1])
		if sizeOf(im) != 0 {
			t.Errorf("%d bytes are left after %T", sizeOf(im), c[1])
		}
	}
}

// unreadableRecord has a type that Decode does not know.
type unreadableRecord struct{ RemoveTopicRecord }

func (*unreadableRecord) recordType() recordType { return recordType{999, 0} }

func TestRecordsThatCannotBeReadBackAreNotEncoded(t *testing.T) {
	if values, err := EncodeAll([]Record{&RemoveTopicRecord{}, &unreadableRecord{}}); err == nil {
		t.Errorf("%x", values)
	}
}
