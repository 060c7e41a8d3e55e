package tools

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"odradek/cmd/odradek/internal/options"
)

const (
	metadataVersion = "metadata.version"
	oldestRelease   = 7  // level of releases[0]
	latestRelease   = 33 // level of the last stable one
)

// releases are the names of the levels of metadata.version (Kafka's MetadataVersion).
var releases = []string{
	"3.3-IV3", "3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1", "3.6-IV2", "3.7-IV0", "3.7-IV1",
	"3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0", "3.9-IV0", "4.0-IV0", "4.0-IV1", "4.0-IV2", "4.0-IV3", "4.1-IV0",
	"4.1-IV1", "4.2-IV0", "4.2-IV1", "4.3-IV0", "4.4-IV0", "4.4-IV1", "4.4-IV2", "4.5-IV0",
}

// feature is a feature other than metadata.version (KIP-1022).
type feature struct {
	name     string
	since    []int16 // for each level from 1: the metadata.version with which it became the default
	requires int16   // the least metadata.version for a level above 0
}

var features = []feature{
	{"kraft.version", []int16{21}, 0},
	{"transaction.version", []int16{24, 24}, 0},
	{"group.version", []int16{22}, 0},
	{"eligible.leader.replicas.version", []int16{26}, 23},
	{"share.version", []int16{28, 31}, 0},
	{"streams.version", []int16{29}, 0},
}

func findFeature(name string) (_ feature, ok bool) {
	if i := slices.IndexFunc(features, func(f feature) bool { return f.name == name }); i >= 0 {
		return features[i], true
	}
	return feature{}, false
}

func (f feature) checkLevel(level int16) error {
	return failIf(level < 0 || int(level) > len(f.since), "No feature:%s with feature level %d", f.name, level)
}

// defaultLevels returns the levels of all features in a release.
func defaultLevels(release int16) map[string]int16 {
	levels := map[string]int16{metadataVersion: release}
	for _, f := range features {
		levels[f.name] = int16(len(filtered(f.since, func(since int16) bool { return since <= release })))
	}
	return levels
}

func isRelease(level int16) bool {
	return level >= oldestRelease && int(level) < oldestRelease+len(releases)
}

func releaseName(level int16) string {
	if !isRelease(level) {
		return fmt.Sprint("UNKNOWN ", level)
	}
	return releases[level-oldestRelease]
}

func stableReleases() []string { return releases[:latestRelease-oldestRelease+1] }

// parseRelease returns the level of "3.9-IV0", or the last stable one of "3.9" or "3.9.1".
func parseRelease(text string, known []string) (int16, error) {
	parts := strings.Split(text, ".")
	short := strings.Join(parts[:min(len(parts), 2)], ".")
	for i, name := range slices.Backward(known) {
		if name == short || (strings.HasPrefix(name, short+"-") && i < len(stableReleases())) {
			return int16(oldestRelease + i), nil
		}
	}
	return 0, failf("Unknown metadata.version '%s'. Supported metadata.version are: %s", text, join(known, ", "))
}

// parseFeatureLevel parses "name=level".
func parseFeatureLevel(text string) (name string, level int16, _ error) {
	name, number, ok := strings.Cut(text, "=")
	n, err := strconv.ParseInt(strings.TrimSpace(number), 10, 16)
	return strings.TrimSpace(name), int16(n), cmp.Or(
		failIf(!ok, "Can't parse feature=level string %s: equals sign not found.", text),
		failIf(err != nil, "Can't parse feature=level string %s: unable to parse %s as a short.", text, number))
}

// Subcommands of both kafka-storage and kafka-features.
var (
	versionMappingCommand = &options.Command{Name: "version-mapping", Summary: "Print the feature levels of a release.",
		Table: `--release-version -r <release>  The release, such as 3.9. Default: the latest.`}
	featureDependenciesCommand = &options.Command{
		Name: "feature-dependencies", Summary: "Print what a feature level requires.",
		Table: `--feature -f <name=level> repeatable required  The feature.`,
	}
)

func printVersionMapping(c *call) error {
	name := cmp.Or(c.Text("release-version"), releaseName(latestRelease))
	release, err := parseRelease(name, releases)
	if err != nil {
		return err
	}
	c.printf("%s=%d (%s)\n", metadataVersion, release, name)
	for _, f := range features {
		c.printf("%s=%d\n", f.name, defaultLevels(release)[f.name])
	}
	return nil
}

func printFeatureDependencies(c *call) error {
	return untilError(c.All("feature"), func(text string) error { return printDependenciesOf(c, text) })
}

func printDependenciesOf(c *call, text string) error {
	name, level, err := parseFeatureLevel(text)
	f, isKnown := findFeature(name)
	switch {
	case err != nil:
		return err
	case name == metadataVersion && !isRelease(level):
		return failf("Unknown metadata.version %d", level)
	case name == metadataVersion:
		c.printf("%s=%d (%s) has no dependencies.\n", name, level, releaseName(level))
	case !isKnown:
		return failf("Unknown feature: %s", name)
	case f.checkLevel(level) != nil:
		return f.checkLevel(level)
	case level > 0 && f.requires > 0:
		c.printf("%s=%d requires:\n    %s=%d (%s)\n", name, level, metadataVersion, f.requires, releaseName(f.requires))
	default:
		c.printf("%s=%d has no dependencies.\n", name, level)
	}
	return nil
}
