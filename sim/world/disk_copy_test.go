package world

import (
	"maps"
	"math/rand/v2"
	"testing"

	"odradek/node/env"
)

// diskInUse returns a disk whose directory /d/a has synced and unsynced changes of each kind.
func diskInUse(rng *rand.Rand) *Disk {
	d := NewDisk(rng, "/d/a")
	d.WriteFile("/d/a/old", []byte("o"))
	d.WriteFile("/d/a/log", []byte("l"))
	for _, op := range []env.Disk{
		{Kind: env.Open, File: 1, Path: "/d/a/log"},
		{Kind: env.Write, File: 1, Off: 1, Data: []byte("x"), Lazy: true},
		{Kind: env.Rename, Path: "/d/a/old", To: "/d/a/new"},
		{Kind: env.Open, File: 2, Path: "/d/a/empty", Flags: env.Create},
	} {
		d.Do(&op)
	}
	return d
}

func TestAPowerCutOfACopyHasTheResultsOfTheOriginal(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	ofOriginal, ofCopy, kept := map[string]bool{}, map[string]bool{}, diskInUse(rng)
	before := kept.Summary()
	for range 2000 {
		d, copied := diskInUse(rng), kept.CopyDir(rng, "/d/a")
		d.PowerCut()
		copied.PowerCut()
		ofOriginal[d.Summary()], ofCopy[copied.Summary()] = true, true
		copied.Edit("/d/a/log", func([]byte) []byte { return []byte("edited") })
	}
	if len(ofCopy) < 8 || !maps.Equal(ofOriginal, ofCopy) {
		t.Errorf("the original has %d results, and the copy %d", len(ofOriginal), len(ofCopy))
	}
	if kept.Summary() != before {
		t.Error("the copies have changed the original")
	}
}
