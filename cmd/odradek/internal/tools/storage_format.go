package tools

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"odradek/cmd/odradek/internal/java"
	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/host/sasl"
	"odradek/node/logdir"
	"odradek/node/meta"
)

func formatStorage(c *call) error {
	node, err := c.LoadConfig(c.Text("config"))
	if err != nil {
		return err
	}
	levels, levelsErr := initialLevels(c)
	f, optionsErr := formatOptions(c, node)
	if err := cmp.Or(checkQuorumOptions(c, node), levelsErr, optionsErr); err != nil {
		return err
	}
	if level, isGiven := levels[meta.LevelFeature]; isGiven {
		f.Level = new(meta.Level(level))
	}
	empty := without(logdir.AllDirs(node), f.AlreadyFormatted...)
	if len(empty) == 0 {
		c.println("All of the log directories are already formatted.")
		return nil
	}
	if err := c.Format(node, f); err != nil {
		return err
	}
	printBootstrapMetadata(c, levels)
	for _, dir := range java.HashSet(empty) {
		kind := choose(dir == node.MetadataDir(), metadataDirKind(c, f), "data")
		c.printf("Formatting %s directory %s with metadata.version %s.\n",
			kind, dir, releaseName(levels[metadataVersion]))
	}
	return nil
}

func checkQuorumOptions(c *call, node *config.Broker) error {
	const (
		flags   = "--standalone, --initial-controllers, or --no-initial-controllers"
		dynamic = "controller.quorum.voters is empty and one of the flags " + flags +
			" is used. For dynamic controllers support"
	)
	return cmp.Or(
		failIf(len(node.Voters) > 0 && c.Has("standalone", "initial-controllers"),
			"You cannot specify controller.quorum.voters and format the node with --initial-controllers "+
				"or --standalone. "+
				"If you want to use dynamic quorum, please remove controller.quorum.voters and specify "+
				"controller.quorum.bootstrap.servers instead."),
		failIf(c.Has("standalone") && !node.IsController(), "You can only use --standalone on a controller."),
		failIf(node.IsController() && node.HasDynamicQuorum() && !c.Has(c.Command.AtMostOne...),
			"Because controller.quorum.voters is not set on this controller, "+
				"you must specify one of the following: %s.", flags),
		failIf(len(node.Voters) == 0 && slices.Contains(c.All("feature"), "kraft.version=0"),
			"Cannot set kraft.version to 0 if %s, try removing the --feature flag for kraft.version.", dynamic),
		failIf(len(node.Voters) > 0 && slices.Contains(c.All("feature"), "kraft.version=1"),
			"Cannot set kraft.version to 1 unless %s, try using one of %s and removing controller.quorum.voters.",
			dynamic, flags),
		failIf(c.Text("cluster-id") == "", "You must specify the cluster id."))
}

// formatOptions translates the options. Kafka accepts those for voters on nodes where they have no effect.
func formatOptions(c *call, node *config.Broker) (f controller.FormatOptions, err error) {
	f.ClusterID = c.Text("cluster-id")
	if node.IsController() && node.HasDynamicQuorum() {
		voters := mapped(strings.Split(c.Text("initial-controllers"), ","), strings.TrimSpace)
		isOther := func(voter string) bool {
			return strings.Contains(voter, "@") && !strings.HasPrefix(voter, fmt.Sprint(node.NodeID, "@"))
		}
		if c.Has("initial-controllers") && len(filtered(voters, isOther)) < len(voters) {
			f.InitialControllers = voters
		}
		f.Standalone = c.Has("standalone")
		f.NoInitialControllers = !f.Standalone && f.InitialControllers == nil
	}
	for _, text := range c.All("add-scram") {
		user, err := sasl.ParseCredential(text)
		if err != nil {
			return f, fmt.Errorf("--add-scram: %w", err)
		}
		f.Users = append(f.Users, user)
	}
	f.AlreadyFormatted, err = formattedDirs(c, node)
	return f, err
}

// formattedDirs returns the directories that are formatted. They must belong to this node and cluster.
func formattedDirs(c *call, node *config.Broker) (dirs []string, _ error) {
	for _, dir := range distinct(logdir.AllDirs(node)) {
		p, err := readMetaProperties(dir)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		file, id := filepath.Join(dir, logdir.MetaPropertiesFile), c.Text("cluster-id")
		if err := cmp.Or(err,
			failIf(p.ClusterID != id, "Invalid cluster.id in: %s. Expected %s, but read %s", file, id, p.ClusterID),
			failIf(p.NodeID != node.NodeID, "Stored node id %d doesn't match previous node id %d in %s. "+
				"If you moved your data, make sure your configured "+
				"node id matches. If you intend to create a new node, "+
				"you should remove all data in your data directories.", p.NodeID, node.NodeID, file),
			failIf(!c.Has("ignore-formatted"), "Log directory %s is already formatted. "+
				"Use --ignore-formatted to ignore this directory and format the others.", dir),
		); err != nil {
			return nil, err
		}
		dirs = append(dirs, dir)
	}
	return dirs, nil
}

func metadataDirKind(c *call, f controller.FormatOptions) string {
	if f.Standalone || f.InitialControllers != nil {
		return "dynamic metadata voter"
	}
	return choose(c.Has("initial-controllers"), "dynamic metadata", "metadata")
}

// initialLevels returns the feature levels of --release-version and --feature.
func initialLevels(c *call) (map[string]int16, error) {
	release, err := parseRelease(cmp.Or(c.Text("release-version"), releaseName(latestRelease)), stableReleases())
	given := map[string]int16{}
	for _, text := range c.All("feature") {
		name, level, parseErr := parseFeatureLevel(text)
		given[name], err = level, cmp.Or(err, parseErr, checkInitialLevel(c, name, level))
	}
	levels := defaultLevels(cmp.Or(given[metadataVersion], release))
	maps.Copy(levels, given)
	return levels, err
}

func checkInitialLevel(c *call, name string, level int16) error {
	if name == metadataVersion {
		return cmp.Or(
			failIf(c.Has("release-version"),
				"Use --release-version instead of --feature metadata.version=X to avoid ambiguity."),
			failIf(!isRelease(level),
				"No MetadataVersion with feature level %d. Valid feature levels are from 7 to 34.", level),
			failIf(level > latestRelease, "metadata.version %s is not yet stable.", releaseName(level)),
		)
	}
	if name == meta.LevelFeature {
		isUnknown := meta.Level(level) < meta.FirstLevel || meta.Level(level) > meta.LatestLevel
		return failIf(isUnknown, "No feature:%s with feature level %d", name, level)
	}
	f, ok := findFeature(name)
	known := without(sortedKeys(defaultLevels(latestRelease)), metadataVersion)
	return cmp.Or(
		failIf(!ok, "Unsupported feature: %s. Supported features are: %s", name, join(known, ", ")),
		f.checkLevel(level),
	)
}

// printBootstrapMetadata prints the features. Unlike Kafka's tool it leaves out the keys of SCRAM users.
func printBootstrapMetadata(c *call, levels map[string]int16) {
	var records []string
	for _, name := range append([]string{metadataVersion},
		without(sortedKeys(levels), metadataVersion, "kraft.version")...) {
		if levels[name] > 0 {
			records = append(records, fmt.Sprintf(
				"ApiMessageAndVersion(FeatureLevelRecord(name='%s', featureLevel=%d) at version 0)",
				name, levels[name]))
		}
		if latest := defaultLevels(latestRelease)[name]; levels[name] != latest && name != meta.LevelFeature {
			c.logf("WARN", "%s=%d has no effect: a new cluster of Odradek starts with level %d",
				name, levels[name], latest)
		}
	}
	c.printf("Bootstrap metadata: BootstrapMetadata(records=[%s], metadataVersionLevel=%d, source=format command)\n",
		join(records, ", "), levels[metadataVersion])
}
