package meta

import "github.com/twmb/franz-go/pkg/kmsg"

// ListFeatures adds the features to a response to ApiVersions. Version 3 leaves out
// features whose range begins at 0, because its clients cannot parse them (KIP-1022).
func (im *Image) ListFeatures(resp *kmsg.ApiVersionsResponse, version int16) {
	for _, f := range SupportedFeatures() {
		if !isImplemented(f.Name) || (version < 4 && f.Min == 0) {
			continue
		}
		x := kmsg.NewApiVersionsResponseSupportedFeature()
		x.Name, x.MinVersion, x.MaxVersion = f.Name, f.Min, f.Max
		resp.SupportedFeatures = append(resp.SupportedFeatures, x)
	}
	for f := range im.FinalizedFeatures() {
		if !isImplemented(f.Name) {
			continue
		}
		x := kmsg.NewApiVersionsResponseFinalizedFeature()
		x.Name, x.MinVersionLevel, x.MaxVersionLevel = f.Name, f.Max, f.Max
		resp.FinalizedFeatures = append(resp.FinalizedFeatures, x)
	}
	resp.FinalizedFeaturesEpoch = im.Version()
}

// isImplemented reports whether this version has what a feature enables. A new cluster's
// log finalizes all features of Kafka 4.4, so that it need not change when the others are
// implemented.
func isImplemented(feature string) bool {
	switch feature {
	case "metadata.version", "eligible.leader.replicas.version", "group.version", "transaction.version", LevelFeature:
		return true
	}
	return false
}
