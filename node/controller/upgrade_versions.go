package controller

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// Each message of Raft and each pull has the version of its sender. So the active controller knows the versions of
// all running nodes, and no record is needed that the first release could not read. Of a stopped broker it knows the
// level in its registration.

// peerVersion is the version in the last message of another node.
type peerVersion struct {
	wire.NodeVersion
	lastSeen  time.Duration
	isRefused bool // this was logged
}

// ownVersion returns the version of this node.
func (c *Controller) ownVersion() wire.NodeVersion {
	return wire.NodeVersion{NodeID: c.config.NodeID, Supported: int16(meta.LatestLevel),
		Finalized: int16(c.image.Level()), Release: c.config.Release}
}

// versionTags returns the tags with which a message of this node begins.
func (c *Controller) versionTags() (tags wire.Tags) {
	tags.Set(wire.VersionTag, c.ownVersion().AppendTo(nil))
	return tags
}

// acceptsRaft reports whether a message may be passed to the quorum, which drops those of other clusters itself.
func (c *Controller) acceptsRaft(r *wire.RaftRequest) bool {
	cluster, sender, ok := quorum.SenderOf(r.Frame)
	return !ok || cluster != c.image.ClusterID || c.acceptsVersion(sender, r.Tags)
}

// acceptsPull reports whether a pull may be answered. One that does not wait is a probe, which has no version.
func (c *Controller) acceptsPull(req *wire.MetadataPullRequest) bool {
	return req.WaitMillis == 0 || req.ClusterID != c.image.ClusterID || c.acceptsVersion(req.NodeID, req.Tags)
}

// acceptsVersion notes the version of another node of this cluster, and reports whether both nodes support the
// finalized level. If this one does not, it stops.
func (c *Controller) acceptsVersion(sender int32, tags wire.Tags) bool {
	v := wire.VersionIn(tags)
	v.NodeID = sender
	c.stopForLevelOf(v)
	isTooOld := meta.Level(v.Supported) < c.image.Level()
	if isTooOld && !c.peerVersions[v.NodeID].isRefused {
		c.Out.Logf(env.Warn, "node %d is refused: it supports %s up to %d, and level %d is finalized. "+
			"Start it with a newer version of Odradek", v.NodeID, meta.LevelFeature, v.Supported, c.image.Level())
	}
	c.peerVersions[v.NodeID] = peerVersion{v, c.Now.Mono, isTooOld}
	return !isTooOld && !c.hasStopped
}

// stopForLevelOf stops this node if another one knows a finalized level that this one does not support.
func (c *Controller) stopForLevelOf(other wire.NodeVersion) {
	if meta.Level(other.Finalized) > meta.LatestLevel {
		c.stop(tooOld(fmt.Errorf("node %d reports that level %d is finalized", other.NodeID, other.Finalized)))
	}
}

// nodeVersions returns the versions of this node, the voters, the registered brokers and the running observers, by
// node id.
func (c *Controller) nodeVersions() (all []wire.NodeVersion) {
	byID := map[int32]wire.NodeVersion{}
	for b := range c.image.Brokers() {
		byID[b.ID] = wire.NodeVersion{NodeID: b.ID, Supported: int16(b.LatestLevel())}
	}
	for _, v := range c.loggedVoters() {
		byID[v.ID] = wire.NodeVersion{NodeID: v.ID, Supported: wire.UnknownLevel}
	}
	maps.DeleteFunc(c.peerVersions, func(_ int32, v peerVersion) bool { return c.Now.Mono-v.lastSeen > observerTimeout })
	for _, id := range slices.Sorted(maps.Keys(c.peerVersions)) {
		byID[id] = c.peerVersions[id].NodeVersion
	}
	byID[c.config.NodeID] = c.ownVersion()
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		all = append(all, byID[id])
	}
	return all
}

// supportedLevels returns the highest level of each node in nodeVersions.
func (c *Controller) supportedLevels() map[int32]meta.Level {
	levels := map[int32]meta.Level{}
	for _, v := range c.nodeVersions() {
		levels[v.NodeID] = meta.Level(v.Supported)
	}
	return levels
}

// addVersions adds the versions of all nodes to a response, if its request asks for them.
func (c *Controller) addVersions(req *kmsg.DescribeQuorumRequest, resp *kmsg.DescribeQuorumResponse) {
	if !wire.RequestsVersions(req) {
		return
	}
	var list []byte
	for _, v := range c.nodeVersions() {
		list = v.AppendTo(list)
	}
	resp.UnknownTags.Set(wire.NodeVersionsTag, list)
}

// addVersionMetrics adds the version of this node and the finalized level.
func (c *Controller) addVersionMetrics(out *machine.Scrape) {
	out.Add(metrics.BuildInfo, 1, c.config.Release)
	out.Add(metrics.SupportedLevel, int64(meta.LatestLevel))
	out.Add(metrics.FinalizedLevel, int64(c.image.Level()))
}
