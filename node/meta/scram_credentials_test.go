package meta

import (
	"slices"
	"testing"

	"odradek/node/env"
)

func TestSnapshotsKeepCredentials(t *testing.T) {
	of := func(user string, mechanism int8, password string) env.Credential {
		return NewCredential(user, mechanism, MinSCRAMIterations, []byte{0xff}, []byte(password))
	}
	im, want := NewImage(), []env.Credential{of("a", 1, "new"), of("a", 2, "old")}
	im.MustReplay(0, append(CredentialRecords([]env.Credential{of("a", 1, "old"), want[1], want[0], of("b", 1, "old")}),
		&RemoveCredentialRecord{"b", 1})...)
	var snapshot []Record
	for r := range im.Records() {
		decoded, err := Decode(Encode(nil, r))
		if err != nil {
			t.Fatal(err)
		}
		snapshot = append(snapshot, decoded)
	}
	if got := ImageFromSnapshot("", 5, snapshot).Credentials(); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
