package tools

import (
	"cmp"
	"fmt"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

const (
	dryRunOption = `
	--dry-run  Check, but change nothing.`
	unsafeOption = `
	--unsafe  Allow the loss of metadata.`
	levelOptions = dryRunOption + `
	--release-version <release>        Set all features to the levels of a release, such as 4.1.
	--feature <name=level> repeatable  Set one feature.
	--metadata <release>               Deprecated: set metadata.version.`
)

var featuresTool = Tool{
	Command: options.Command{Name: "kafka-features", Summary: "Manage the feature levels of a cluster.",
		Table: connectionOptions + controllerOption, AtMostOne: bootstrapChoice, Subcommands: []*options.Command{
			{
				Name:    "describe",
				Summary: "Print the supported and the active levels.",
				Table:   "--node-id <int>  The node to describe.",
			},
			{Name: "upgrade", Summary: "Raise levels.", Table: levelOptions},
			{Name: "downgrade", Summary: "Lower levels.", Table: levelOptions + unsafeOption},
			{
				Name:    "disable",
				Summary: "Set levels to 0.",
				Table:   "--feature <name> repeatable  The feature." + dryRunOption + unsafeOption,
			},
			versionMappingCommand, featureDependenciesCommand,
		}},
	Syntax:      options.Argparse,
	usageFormat: "Command line error: %v. Type --help for help.",
	check: func(c *call) error {
		isLocal := c.Command == versionMappingCommand || c.Command == featureDependenciesCommand
		return usageIf(!isLocal && !c.Has(bootstrapChoice...),
			"You must specify either --bootstrap-controller or --bootstrap-server.")
	},
	run: actions{
		"describe":             withAdmin(describeFeatures),
		"upgrade":              withAdmin(updateFeatures),
		"downgrade":            withAdmin(updateFeatures),
		"disable":              withAdmin(updateFeatures),
		"version-mapping":      printVersionMapping,
		"feature-dependencies": printFeatureDependencies,
	}.bySubcommand,
}

func describeFeatures(c *call) error {
	if c.Int("node-id") < 0 {
		return failf("Invalid node id %d: must be non-negative.", c.Int("node-id"))
	}
	resp, err := client.NewAPIVersionsRequest().RequestWith(c.admin.Context(),
		choose[kmsg.Requestor](c.Has("node-id"), c.admin.At(c.Int("node-id")), c.admin))
	if err != nil {
		return err
	}
	active := map[string]int16{}
	for _, f := range resp.FinalizedFeatures {
		active[f.Name] = f.MaxVersionLevel
	}
	lines := mapped(resp.SupportedFeatures, func(f kmsg.ApiVersionsResponseSupportedFeature) string {
		return fmt.Sprintf("Feature: %-40s  SupportedMinVersion: %-15s  SupportedMaxVersion: "+
			"%-15s  FinalizedVersionLevel: %-15s  Epoch: %s\n", f.Name,
			levelName(f.Name, f.MinVersion), levelName(f.Name, f.MaxVersion), levelName(f.Name, active[f.Name]),
			console.FormatNumber(resp.FinalizedFeaturesEpoch))
	})
	c.printf("%s", join(distinct(lines), ""))
	return nil
}

func levelName(feature string, level int16) string {
	return choose(feature == metadataVersion, releaseName(level), fmt.Sprint(level))
}

// updateFeatures is upgrade, downgrade and disable. All updates succeed, or none (KIP-1022).
func updateFeatures(c *call) error {
	const upgrade, safeDowngrade, unsafeDowngrade int8 = 1, 2, 3
	levels, err := requestedLevels(c)
	if err != nil || len(levels) == 0 {
		return cmp.Or(err, failf("You must specify at least one feature to %s", c.Command.Name))
	}
	kind := choose(c.Command.Name == "upgrade", upgrade, choose(c.Has("unsafe"), unsafeDowngrade, safeDowngrade))
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.ValidateOnly = c.Has("dry-run")
	for _, name := range java.HashSet(sortedKeys(levels)) {
		req.FeatureUpdates = append(req.FeatureUpdates,
			kmsg.UpdateFeaturesRequestFeatureUpdate{Feature: name, MaxVersionLevel: levels[name], UpgradeType: kind})
	}
	err = c.admin.Do(req)
	for _, name := range sortedKeys(levels) {
		printFeatureUpdate(c, name, levels[name], err)
	}
	return failIf(err != nil, "%d out of %[1]d operation(s) failed.", len(levels))
}

func printFeatureUpdate(c *call, name string, level int16, err error) {
	verb := c.Command.Name
	target := choose(verb == "disable", "", fmt.Sprint(" to ", level))
	if err != nil {
		c.printf("%s not %s %s%s. %s\n",
			choose(c.Has("dry-run"), "Can", "Could"), verb, name, target, java.Message(err))
	} else {
		c.printf("%s %s %sd%s.\n", name, choose(c.Has("dry-run"), "can be", "was"), verb, target)
	}
}

func requestedLevels(c *call) (levels map[string]int16, err error) {
	if c.Has("release-version") {
		return releaseLevels(c)
	}
	levels = map[string]int16{}
	if c.Has("metadata") {
		c.println(" `metadata` flag is deprecated and may be removed in a future release.")
		levels[metadataVersion], err = parseRelease(c.Text("metadata"), releases)
	}
	return levels, cmp.Or(err, untilError(c.All("feature"), func(text string) error {
		name, level, err := parseFeatureLevel(text + choose(c.Command.Name == "disable", "=0", ""))
		_, isRepeated := levels[name]
		levels[name] = level
		return cmp.Or(err, failIf(isRepeated, "Feature %s was specified more than once.", name))
	}))
}

// releaseLevels returns the levels of --release-version. An upgrade does not disable features.
func releaseLevels(c *call) (map[string]int16, error) {
	release, err := parseRelease(c.Text("release-version"), releases)
	levels := defaultLevels(release)
	maps.DeleteFunc(levels, func(_ string, level int16) bool { return level == 0 && c.Command.Name == "upgrade" })
	return levels, cmp.Or(
		failIf(c.Has("metadata", "feature"), "Can not specify `release-version` with other feature flags."),
		err,
	)
}
