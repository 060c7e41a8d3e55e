package meta

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// updateLevel returns the record that finalizes a level of LevelFeature. All nodes must support the level.
func (c *Controller) updateLevel(level Level, upgradeType int8) ([]Record, *responseError) {
	refuse := func(format string, args ...any) ([]Record, *responseError) {
		return nil, errorf(kerr.InvalidUpdateVersion, "%s cannot be set to level %d: %s",
			LevelFeature, level, fmt.Sprintf(format, args...))
	}
	supported := SupportedLevel(c.config)
	switch current := c.image.Level(); {
	case level == current:
		return nil, nil
	case level < current:
		return refuse("level %d is finalized, and the nodes may have written files and records that older versions "+
			"cannot read. There is no downgrade", current)
	case upgradeType != upgrade:
		return refuse("that would be an upgrade")
	case level > supported:
		return refuse("the active controller, node %d, supports only level %d", c.config.NodeID, supported)
	}
	if reasons := c.nodesBelow(level); len(reasons) > 0 {
		return refuse("%s. Start each node with the new version. Remove one that no longer exists with "+
			"kafka-cluster unregister or kafka-metadata-quorum remove-controller", strings.Join(reasons, "; "))
	}
	return []Record{LevelRecord(level)}, nil
}

// nodesBelow returns a phrase for each node that does not support a level, or may not. A broker counts with its
// registration, even if it is stopped.
func (c *Controller) nodesBelow(level Level) (reasons []string) {
	supported := map[int32]Level{}
	if c.SupportedLevels != nil {
		supported = c.SupportedLevels()
	}
	for b := range c.image.Brokers() {
		if known, isKnown := supported[b.ID]; !isKnown || b.LatestLevel() < known {
			supported[b.ID] = b.LatestLevel()
		}
	}
	for _, id := range slices.Sorted(maps.Keys(supported)) {
		if supported[id] < 0 {
			reasons = append(reasons, fmt.Sprintf("node %d is a voter and does not respond", id))
		} else if supported[id] < level {
			reasons = append(reasons, fmt.Sprintf("node %d supports only level %d", id, supported[id]))
		}
	}
	return reasons
}

// impliesLatestLevel reports whether an update finalizes an upgrade in the way of Kafka: kafka-features upgrade
// with --release-version or --metadata.
func impliesLatestLevel(req *kmsg.UpdateFeaturesRequest, u *kmsg.UpdateFeaturesRequestFeatureUpdate) bool {
	namesLevel := func(o kmsg.UpdateFeaturesRequestFeatureUpdate) bool { return o.Feature == LevelFeature }
	return u.Feature == metadataVersion && u.MaxVersionLevel == latestMetadataVersion &&
		upgradeTypeOf(req, u) == upgrade && !slices.ContainsFunc(req.FeatureUpdates, namesLevel)
}

// withLatestLevel appends what finalizes the highest supported level to records.
func (c *Controller) withLatestLevel(records []Record) ([]Record, *responseError) {
	more, err := c.updateLevel(SupportedLevel(c.config), upgrade)
	return append(records, more...), err
}
