package metalog

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// Versions knows the versions of the other nodes. Each message of Raft and each pull has the version of its sender.
// So the active controller knows the versions of all running nodes. Of a stopped broker it knows the level in its
// registration.
type Versions struct {
	node    *local.Node
	replica *Replica
	byNode  map[int32]peerVersion
}

// peerVersion is the version in the last message of another node.
type peerVersion struct {
	wire.NodeVersion
	lastSeen  time.Duration
	isRefused bool // this was logged
}

func (s *Versions) supported() meta.Level { return meta.SupportedLevel(s.node.Config) }

// own returns the version of this node.
func (s *Versions) own() wire.NodeVersion {
	return wire.NodeVersion{
		NodeID: s.node.ID(), Supported: int16(s.supported()), Finalized: int16(s.node.Image.Level()),
		Release: s.node.Config.Release,
	}
}

// tags returns the tags with which a message of this node begins.
func (s *Versions) tags() (tags wire.Tags) {
	tags.Set(wire.VersionTag, s.own().AppendTo(nil))
	return tags
}

// acceptsRaft reports whether a message may be passed to the quorum, which drops those of other clusters itself.
func (s *Versions) acceptsRaft(r *wire.RaftRequest) bool {
	cluster, sender, ok := quorum.SenderOf(r.Frame)
	return !ok || cluster != s.node.Image.ClusterID || s.accepts(sender, r.Tags)
}

// acceptsPull reports whether a pull may be answered. One that does not wait is a probe, which has no version.
func (s *Versions) acceptsPull(req *wire.MetadataPullRequest) bool {
	return req.WaitMillis == 0 || req.ClusterID != s.node.Image.ClusterID || s.accepts(req.NodeID, req.Tags)
}

// accepts notes the version of another node of this cluster, and reports whether both nodes support the
// finalized level. If this one does not, it stops.
func (s *Versions) accepts(sender int32, tags wire.Tags) bool {
	v, finalized := wire.VersionIn(tags), s.node.Image.Level()
	v.NodeID = sender
	s.stopForLevelOf(v)
	isTooOld := meta.Level(v.Supported) < finalized
	if isTooOld && !s.byNode[sender].isRefused {
		s.node.Out.Logf(env.Warn, "node %d is refused: it supports %s up to %d, and level %d is finalized. "+
			"Start it with a newer version of Odradek", sender, meta.LevelFeature, v.Supported, finalized)
	}
	s.byNode[sender] = peerVersion{v, s.node.Now.Mono, isTooOld}
	return !isTooOld && !s.node.HasStopped()
}

// stopForLevelOf stops this node if another one knows a finalized level that this one does not support.
func (s *Versions) stopForLevelOf(other wire.NodeVersion) {
	if meta.Level(other.Finalized) > s.supported() {
		reason := fmt.Errorf("node %d reports that level %d is finalized", other.NodeID, other.Finalized)
		s.node.Stop(tooOld(s.node.Config, reason))
	}
}

// All returns the versions of this node, the voters, the registered brokers and the running observers, ordered by
// node id.
func (s *Versions) All() (all []wire.NodeVersion) {
	byID := map[int32]wire.NodeVersion{}
	for b := range s.node.Image.Brokers() {
		byID[b.ID] = wire.NodeVersion{NodeID: b.ID, Supported: int16(b.LatestLevel())}
	}
	for _, v := range s.replica.Voters() {
		byID[v.ID] = wire.NodeVersion{NodeID: v.ID, Supported: wire.UnknownLevel}
	}
	maps.DeleteFunc(s.byNode, func(_ int32, v peerVersion) bool { return s.node.Now.Mono-v.lastSeen > observerTimeout })
	for _, id := range slices.Sorted(maps.Keys(s.byNode)) {
		byID[id] = s.byNode[id].NodeVersion
	}
	byID[s.node.ID()] = s.own()
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		all = append(all, byID[id])
	}
	return all
}

// SupportedLevels returns the highest level of each node in All.
func (s *Versions) SupportedLevels() map[int32]meta.Level {
	levels := map[int32]meta.Level{}
	for _, v := range s.All() {
		levels[v.NodeID] = meta.Level(v.Supported)
	}
	return levels
}

// FirstLevel returns the level of a new cluster: the highest that all known nodes support, unless the operator has
// chosen a lower one.
func (s *Versions) FirstLevel() meta.Level {
	level := s.supported()
	for _, v := range s.All() {
		if v.Supported != wire.UnknownLevel {
			level = min(level, meta.Level(v.Supported))
		}
	}
	if configured := s.node.Config.Int(config.OdradekInitialVersion); configured >= 0 {
		level = min(level, meta.Level(configured))
	}
	if formatted := s.node.Config.FormatLevel; formatted != nil {
		level = min(level, meta.Level(*formatted))
	}
	return max(level, meta.FirstLevel)
}
