package loss

import (
	"errors"
	"testing"
)

func TestTheFlagIsClearedOnlyAfterTheReleaseAndByOneTask(t *testing.T) {
	var s State
	s.SetFlagged()
	s.Declare(BelowManifest)
	if s.StartClearing() {
		t.Fatal("the flag is cleared while the loss is pending")
	}
	s.Release()
	if !s.StartClearing() || s.StartClearing() || !s.IsFlagged() {
		t.Fatalf("not exactly one task clears the flag: %+v", s)
	}
	s.EndClearing(errors.New("disk"))
	if !s.IsFlagged() || !s.StartClearing() {
		t.Fatalf("a failed attempt is not repeated: %+v", s)
	}
	s.EndClearing(nil)
	if s != (State{}) {
		t.Fatalf("something is left: %+v", s)
	}
}
