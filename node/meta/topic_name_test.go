package meta

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

func TestTopicsThatCollideWithFilesOfTheNodeAreRefused(t *testing.T) {
	_, c := newTestController(t, "")
	for name, want := range map[string]int16{
		"odradek-journal":    kerr.InvalidTopicException.Code,
		"Odradek-Journal":    kerr.InvalidTopicException.Code,
		"__CLUSTER_metadata": kerr.InvalidTopicException.Code,
		"odradek-journal-1":  0,
		"odradek-manifest":   0,
	} {
		_, resp := c.createTopic(new(newTopic(name, 2, 1)), false)
		if resp.ErrorCode != want {
			t.Errorf("%s: error code %d, want %d", name, resp.ErrorCode, want)
		}
	}
}
