package recovery

import (
	"strings"
	"testing"

	"odradek/node/meta"
)

func TestASurveyOfANewerLevelIsRefused(t *testing.T) {
	s := &Survey{Copies: []Copy{{Records: [][]byte{meta.Encode(nil, meta.LevelRecord(9))}}}}
	file, err := s.Encode()
	if err == nil {
		_, err = Decode(file, meta.LatestLevel)
	}
	if err == nil || !strings.Contains(err.Error(), "the finalized level 9") {
		t.Error(err)
	}
}
