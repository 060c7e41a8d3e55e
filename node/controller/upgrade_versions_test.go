package controller

import (
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

func tagsOf(v wire.NodeVersion) (tags wire.Tags) {
	tags.Set(wire.VersionTag, v.AppendTo(nil))
	return tags
}

func TestTheFirstReleaseIsRefusedOnceTheUpgradeIsFinalized(t *testing.T) {
	n := newTestNode(t, "")
	n.do(func() {
		if !n.acceptsVersion(2, nil) || n.firstLevel() != meta.LevelFirstRelease {
			t.Errorf("before the finalization it is refused, or a new cluster with it has level %d", n.firstLevel())
		}
		n.image.MustReplay(100, meta.LevelRecord(meta.LatestLevel))
		if n.acceptsVersion(2, nil) || n.acceptsVersion(2, wire.Tags{0, 200}) {
			t.Error("it is accepted")
		}
		if !n.acceptsVersion(2, n.versionTags()) {
			t.Error("it is refused after its upgrade")
		}
	})
	if logs := effectsOf[env.Log](n); len(logs) != 1 || !strings.HasPrefix(logs[0].Text, "node 2 is refused") {
		t.Error(logs)
	}
}

func TestANodeStopsWhenAnotherReportsALevelThatItDoesNotSupport(t *testing.T) {
	n := newTestNode(t, "")
	n.do(func() { n.acceptsVersion(2, tagsOf(wire.NodeVersion{Supported: 9, Release: "9.0\n\x1b"})) })
	if v := n.nodeVersions()[1]; n.hasStopped || v != (wire.NodeVersion{NodeID: 2, Supported: 9, Release: "9.0"}) {
		t.Errorf("stopped: %v; %+v", n.hasStopped, v)
	}
	n.do(func() { n.acceptsVersion(2, tagsOf(wire.NodeVersion{Supported: 9, Finalized: 9})) })
	if stops := effectsOf[env.Stopped](n); len(stops) != 1 || !strings.Contains(stops[0].Err.Error(), "too old") {
		t.Error(stops)
	}
}

func TestANewClusterStartsAtTheLevelThatItWasFormattedWith(t *testing.T) {
	n := newTestNode(t, "")
	if n.firstLevel() != meta.LatestLevel {
		t.Errorf("the default is %d", n.firstLevel())
	}
	file, err := encodeBootstrapFile(FormatOptions{Level: new(meta.LevelFirstRelease)}, 0)
	if err == nil {
		err = LoadBootstrapFile(n.config, file)
	}
	if err != nil || n.firstLevel() != meta.LevelFirstRelease {
		t.Errorf("level %d: %v", n.firstLevel(), err)
	}
}
