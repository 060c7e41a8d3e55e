package replicas

import (
	"testing"

	"odradek/node/meta"
)

// The controller has expected offset 462 for the upload, but a change of the voters has got it.
func TestAnUploadIsNotSavedByACheckpointBeforeItsRecord(t *testing.T) {
	before, uploaded := &meta.RemoteLog{Version: 400}, &meta.RemoteLog{Version: 462}
	s := tieringStatus{saved: before}
	for range 2 {
		s.noteSaved(uploaded, 463, 462)
		if s.saved != before {
			t.Fatal("the upload counts as saved, so that its local records may be deleted")
		}
	}
	s.noteSaved(&meta.RemoteLog{Version: 470}, 470, 463)
	if s.saved != uploaded {
		t.Errorf("version %d counts as saved", s.saved.Version)
	}
}
