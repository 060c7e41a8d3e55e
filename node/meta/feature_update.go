package meta

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Values of UpgradeType in UpdateFeatures (KIP-778).
const (
	upgrade         int8 = 1
	safeDowngrade   int8 = 2
	unsafeDowngrade int8 = 3
)

// elrFeature enables eligible leader replicas (KIP-966).
const elrFeature = "eligible.leader.replicas.version"

// UpdateFeatures decides on the levels of features (API key 57, v0 to v2; KIP-584,
// KIP-778): all changes of the request, or none. A downgrade must be requested as such,
// which v0 cannot. metadata.version cannot be downgraded, because the log has records of
// the newest versions. Eligible leader replicas cannot be disabled while a partition has no
// other replicas. Kafka's tools do not know LevelFeature, so an upgrade to the latest
// metadata.version finalizes LatestLevel, too, unless the request names a level. Errors, always of
// the request: INVALID_UPDATE_VERSION, INVALID_REQUEST.
func (c *Controller) UpdateFeatures(req *kmsg.UpdateFeaturesRequest) ([]Record, *kmsg.UpdateFeaturesResponse) {
	resp := req.ResponseKind().(*kmsg.UpdateFeaturesResponse)
	var records []Record
	for i := range req.FeatureUpdates {
		u := &req.FeatureUpdates[i]
		newRecords, err := c.updateFeature(u, upgradeTypeOf(req, u), req.FeatureUpdates[:i])
		if err == nil && impliesLatestLevel(req, u) {
			newRecords, err = c.withLatestLevel(newRecords)
		}
		if err != nil {
			err.fill(&resp.ErrorCode, &resp.ErrorMessage)
			resp.Results = nil
			return nil, resp
		}
		records = append(records, newRecords...)
		r := kmsg.NewUpdateFeaturesResponseResult()
		r.Feature, r.ErrorMessage = u.Feature, new("NONE") // up to v1; Kafka's name of no error
		resp.Results = append(resp.Results, r)
	}
	if req.ValidateOnly {
		return nil, resp
	}
	return records, resp
}

// upgradeTypeOf returns the upgrade type of a request. In v0 it is always upgrade: Kafka no
// longer reads AllowDowngrade.
func upgradeTypeOf(req *kmsg.UpdateFeaturesRequest, u *kmsg.UpdateFeaturesRequestFeatureUpdate) int8 {
	if req.Version > 0 {
		return u.UpgradeType
	}
	return upgrade
}

// updateFeature returns the records of one change. earlier changes of the request are in
// before.
func (c *Controller) updateFeature(
	u *kmsg.UpdateFeaturesRequestFeatureUpdate, upgradeType int8, before []kmsg.UpdateFeaturesRequestFeatureUpdate,
) ([]Record, *responseError) {
	same := func(o kmsg.UpdateFeaturesRequestFeatureUpdate) bool { return o.Feature == u.Feature }
	current := c.image.FeatureLevel(u.Feature)
	invalid := func(reason string) ([]Record, *responseError) {
		return nil, errorf(kerr.InvalidUpdateVersion, "%s cannot be set to level %d: %s",
			u.Feature, u.MaxVersionLevel, reason)
	}
	switch {
	case slices.ContainsFunc(before, same):
		return nil, errorf(kerr.InvalidRequest, "%s is named more than once", u.Feature)
	case upgradeType < upgrade || upgradeType > unsafeDowngrade:
		return invalid("the upgrade type is unknown")
	case u.Feature == LevelFeature:
		return c.updateLevel(Level(u.MaxVersionLevel), upgradeType)
		// part of each --release-version; our voters are always in the log
	case u.Feature == "kraft.version" && u.MaxVersionLevel == 1:
		return nil, nil
	case !c.allNodesSupport(u.Feature, u.MaxVersionLevel):
		return invalid("not all nodes support it")
	case u.MaxVersionLevel < current && upgradeType == upgrade:
		return invalid("that would be a downgrade")
	case u.MaxVersionLevel > current && upgradeType != upgrade:
		return invalid("that would be an upgrade")
	case u.MaxVersionLevel < current && u.Feature == metadataVersion:
		return invalid("the log has records of the current version")
	case u.MaxVersionLevel == current:
		return nil, nil
	case u.Feature == elrFeature && u.MaxVersionLevel == 0 && c.anyPartitionNeedsELR():
		return invalid("a partition has no replicas in sync, only eligible ones")
	}
	records := []Record{&FeatureLevelRecord{u.Feature, u.MaxVersionLevel}}
	if u.Feature == elrFeature {
		records = append(records, c.elrFeatureRecords(u.MaxVersionLevel > 0)...)
	}
	return records, nil
}

// elrFeatureRecords returns the records that follow when eligible leader replicas are
// enabled or disabled. While they are enabled, all nodes must have the same
// min.insync.replicas, so it is written to the log.
func (c *Controller) elrFeatureRecords(on bool) []Record {
	if !on {
		return []Record{&ClearELRRecord{}}
	}
	var records []Record
	for b := range c.image.Brokers() {
		res := resource{ResourceBroker, strconv.Itoa(int(b.ID))}
		if _, set := c.image.configs[res].Get(minInsyncReplicas); set {
			records = append(records, &ConfigRecord{res.kind, res.name, minInsyncReplicas, nil})
		}
	}
	cluster := resource{ResourceBroker, ""}
	if _, set := c.image.configs[cluster].Get(minInsyncReplicas); !set {
		minISR := c.settings.effective().Topic(nil).MinInsyncReplicas
		records = append(records, configRecord(cluster, minInsyncReplicas, strconv.Itoa(minISR)))
	}
	return records
}

// allNodesSupport reports whether this node and all brokers support a level of a feature. A
// broker that does not report the feature supports level 0.
func (c *Controller) allNodesSupport(feature string, level int16) bool {
	knows := func(ranges []FeatureRange) bool {
		at := slices.IndexFunc(ranges, func(r FeatureRange) bool { return r.Name == feature })
		return (at < 0 && level == 0) || (at >= 0 && ranges[at].Min <= level && level <= ranges[at].Max)
	}
	for b := range c.image.Brokers() {
		if !knows(b.Features) {
			return false
		}
	}
	return knows(SupportedFeatures(LatestLevel)) &&
		slices.ContainsFunc(SupportedFeatures(LatestLevel), func(r FeatureRange) bool { return r.Name == feature })
}

// anyPartitionNeedsELR reports whether a partition has eligible leader replicas and no ISR.
func (c *Controller) anyPartitionNeedsELR() bool {
	for t := range c.image.Topics() {
		if slices.ContainsFunc(t.Partitions, func(p Partition) bool { return len(p.ISR) == 0 && len(p.ELR) > 0 }) {
			return true
		}
	}
	return false
}
