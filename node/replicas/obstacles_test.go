package replicas

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/wire"
)

func TestTheResponseOfTheControllerIsTheObstacleOfItsPartitionEpoch(t *testing.T) {
	r := newReplica(newSet(t), 0, 1, 2)
	for _, c := range []struct {
		errors replicationErrors
		cause  wire.Cause
		reason string
	}{
		{replicationErrors{}, wire.CauseJoinPending, "waits for the controller"},
		{replicationErrors{proposal: errNoResponse}, wire.CauseJoinPending, "reaches no active controller"},
		{replicationErrors{proposal: kerr.IneligibleReplica}, wire.CauseJoinRefused, "INELIGIBLE_REPLICA"},
		{replicationErrors{proposal: kerr.IneligibleReplica, proposalEpoch: -1}, wire.CauseJoinPending, "waits for"},
	} {
		r.errors = c.errors
		if got := controllerObstacle(r); got.Cause != c.cause || !strings.Contains(got.Reason, c.reason) {
			t.Errorf("%+v: %+v", c.errors, got)
		}
	}
}

func TestAnObstacleIsLoggedOnceIfItLasts(t *testing.T) {
	s := newSet(t)
	for index := range int32(3) {
		r := newReplica(s, index, 1, 2)
		r.partition.EndLeaderEpoch()
		s.active.add(r)
	}
	for round, want := range []int{0, 1, 0, 0} {
		s.obstacles.check(s.shard, &s.active, &s.replicas)
		s.Now.Mono += obstaclePeriod
		var lines []string
		for _, effect := range s.Out.Take() {
			if line, ok := effect.(env.Log); ok {
				lines = append(lines, line.Text)
			}
		}
		if len(lines) != want || strings.Count(fmt.Sprint(lines), "applies to 2 more") != want {
			t.Errorf("round %d: %q", round, lines)
		}
	}
}
