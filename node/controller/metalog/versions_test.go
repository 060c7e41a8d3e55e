package metalog

import (
	"strings"
	"testing"

	"odradek/internal/nodetest"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

func tagsOf(v wire.NodeVersion) (tags wire.Tags) {
	tags.Set(wire.VersionTag, v.AppendTo(nil))
	return tags
}

func newVersions(t *testing.T) (*Versions, *nodetest.Driver) {
	node, driver := nodetest.NewNode(t)
	return &Versions{node: node, replica: &Replica{node: node}, byNode: map[int32]peerVersion{}}, driver
}

func TestAnOlderNodeIsRefusedOnceTheUpgradeIsFinalized(t *testing.T) {
	s, driver := newVersions(t)
	s.node.Config.HasTestLevel = true
	older := tagsOf(wire.NodeVersion{Supported: int16(meta.LatestLevel)})
	driver.Do(func() {
		if !s.accepts(2, older) || s.FirstLevel() != meta.LatestLevel {
			t.Errorf("before the finalization it is refused, or a new cluster with it has level %d", s.FirstLevel())
		}
		s.node.Image.MustReplay(100, meta.LevelRecord(meta.TestLevel))
		if s.accepts(2, older) || s.accepts(2, nil) || s.accepts(2, wire.Tags{0, 200}) {
			t.Error("it is accepted")
		}
		if !s.accepts(2, s.tags()) {
			t.Error("it is refused after its upgrade")
		}
	})
	logs := nodetest.EffectsOf[env.Log](driver)
	if len(logs) != 1 || !strings.HasPrefix(logs[0].Text, "node 2 is refused") {
		t.Error(logs)
	}
}

func TestANodeStopsWhenAnotherReportsALevelThatItDoesNotSupport(t *testing.T) {
	s, driver := newVersions(t)
	driver.Do(func() { s.accepts(2, tagsOf(wire.NodeVersion{Supported: 9, Release: "9.0\n\x1b"})) })
	if v := s.All()[1]; s.node.HasStopped() || v != (wire.NodeVersion{NodeID: 2, Supported: 9, Release: "9.0"}) {
		t.Errorf("stopped: %v; %+v", s.node.HasStopped(), v)
	}
	driver.Do(func() { s.accepts(2, tagsOf(wire.NodeVersion{Supported: 9, Finalized: 9})) })
	stops := nodetest.EffectsOf[env.Stopped](driver)
	if len(stops) != 1 || !strings.Contains(stops[0].Err.Error(), "too old") {
		t.Error(stops)
	}
}
