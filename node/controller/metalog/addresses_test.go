package metalog

import (
	"slices"
	"strings"
	"testing"

	"odradek/node/quorum"
)

func TestAVoterWithHugeEndpointsIsInvalid(t *testing.T) {
	for _, c := range []struct {
		count, length int
		want          bool
	}{{1, maxEndpointBytes, true}, {0, 1, false}, {maxEndpoints + 1, 1, false}, {1, maxEndpointBytes + 1, false}} {
		endpoints := slices.Repeat([]quorum.Endpoint{{Host: strings.Repeat("x", c.length)}}, c.count)
		if HasValidEndpoints(quorum.Voter{Endpoints: endpoints}) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
