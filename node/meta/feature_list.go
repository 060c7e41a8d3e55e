package meta

import "github.com/twmb/franz-go/pkg/kmsg"

// ListFeatures adds the features to a response to ApiVersions. Version 3 leaves out
// features whose range begins at 0, because its clients cannot parse them (KIP-1022).
func (im *Image) ListFeatures(resp *kmsg.ApiVersionsResponse, version int16, supported Level) {
	for _, f := range SupportedFeatures(supported) {
		if !isImplemented(f.Name) || (version < 4 && f.Min == 0) {
			continue
		}
		resp.SupportedFeatures = append(resp.SupportedFeatures, kmsg.ApiVersionsResponseSupportedFeature{
			Name:       f.Name,
			MinVersion: f.Min,
			MaxVersion: f.Max,
		})
	}
	for f := range im.FinalizedFeatures() {
		if !isImplemented(f.Name) {
			continue
		}
		resp.FinalizedFeatures = append(resp.FinalizedFeatures, kmsg.ApiVersionsResponseFinalizedFeature{
			Name:            f.Name,
			MinVersionLevel: f.Max,
			MaxVersionLevel: f.Max,
		})
	}
	resp.FinalizedFeaturesEpoch = im.Version()
}

// isImplemented reports whether this version has what a feature enables. A new cluster's
// log finalizes all features of Kafka 4.4, so that it need not change when the others are
// implemented.
func isImplemented(feature string) bool {
	switch feature {
	case "metadata.version", "eligible.leader.replicas.version", "group.version", "share.version",
		"transaction.version", LevelFeature:
		return true
	}
	return false
}
