package wire

import (
	"reflect"
	"testing"
)

func TestHealthIsReadAsWrittenAndNotFromAPart(t *testing.T) {
	want := &Health{
		Version: 7, Failure: "no active controller", Voters: []VoterContact{{1, "a:1", true}, {2, "b:1", false}},
		Obstacles: []ReplicaObstacle{{"t", 3, 2, true, Obstacle{CauseBehind, "it lacks 5 records", "Wait."}}},
	}
	resp := want.Response()
	if got := HealthOf(resp); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v", got)
	}
	field, _ := TaggedField(&resp.UnknownTags, healthTag)
	for size := range field {
		resp.UnknownTags.Set(healthTag, field[:size])
		if got := HealthOf(resp); got != nil && len(got.Obstacles) > 0 {
			t.Errorf("%d bytes: %+v", size, got)
		}
	}
}
