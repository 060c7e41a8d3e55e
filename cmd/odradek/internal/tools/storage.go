package tools

import (
	"cmp"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"

	"odradek/cmd/odradek/internal/options"
	"odradek/node/env"
	"odradek/node/logdir"
)

const nodeConfigOption = `--config -c <file> required  The server.properties of the node.`

var storageTool = Tool{
	Command: options.Command{
		Name:    "kafka-storage",
		Summary: "Format and inspect the log directories of a node.",
		Subcommands: []*options.Command{
			{Name: "info", Summary: "Print the log directories, and their problems.", Table: nodeConfigOption},
			{Name: "format", Summary: "Prepare the log directories for the first start.", Table: nodeConfigOption + `
			--cluster-id -t <id> required         Id of the cluster, the same for all nodes.
			--add-scram -S <user> repeatable      A first user: SCRAM-SHA-512=[name=NAME,password=PASSWORD].
			--ignore-formatted -g                 Skip directories that are formatted already.
			--release-version -r <release>        Checked, but a new cluster always has the latest.
			--feature -f <name=level> repeatable  Checked, but a new cluster always has the latest.
			--standalone -s                       Make this controller the only voter.
			--no-initial-controllers -N           Start this controller as an observer.
			--initial-controllers -I <list>       The first voters: ID@HOST:PORT:DIRECTORY-ID,...`,
				AtMostOne: []string{"standalone", "no-initial-controllers", "initial-controllers"}},
			versionMappingCommand, featureDependenciesCommand,
			{Name: "random-uuid", Summary: "Print a new id for a cluster or a directory."},
		},
	},
	Syntax: options.Argparse,
	run: actions{"info": printStorageInfo, "format": formatStorage, "version-mapping": printVersionMapping,
		"feature-dependencies": printStorageDependencies, "random-uuid": printRandomUUID}.bySubcommand,
}

// printStorageDependencies has other error messages than the same subcommand of kafka-features.
func printStorageDependencies(c *call) error {
	return untilError(c.All("feature"), func(text string) error {
		name, level, err := parseFeatureLevel(text)
		_, number, hasLevel := strings.Cut(text, "=")
		f, isKnown := findFeature(name)
		if err := cmp.Or(
			failIf(!hasLevel, "Invalid feature format: %s. Expected format: 'feature=version' (e.g. 'group.version=1')",
				text),
			failIf(err != nil, "Invalid version format: %s for feature %s", number, name),
			failIf(isKnown && f.checkLevel(level) != nil, "Feature level %d is not supported for feature %s",
				level, name),
		); err != nil {
			return err
		}
		return printDependenciesOf(c, text)
	})
}

func randomUUID() string {
	return env.NewUUID(rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))).String()
}

func printRandomUUID(c *call) error {
	c.println(randomUUID())
	return nil
}

// readMetaProperties returns fs.ErrNotExist for a directory that is not formatted.
func readMetaProperties(dir string) (p logdir.MetaProperties, _ error) {
	file := filepath.Join(dir, logdir.MetaPropertiesFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) { // the node restores it
		text, err = os.ReadFile(filepath.Join(dir, logdir.MetaPropertiesCopyFile))
	}
	if err != nil {
		return p, err
	}
	p, err = logdir.ParseMetaProperties(text)
	return p, failIf(err != nil, "Error loading %s: %v", file, err)
}

// storageInfo is what kafka-storage info has found.
type storageInfo struct {
	dirs  []string
	first *logdir.MetaProperties
}

func printStorageInfo(c *call) error {
	node, err := c.LoadConfig(c.Text("config"))
	if err != nil {
		return err
	}
	var info storageInfo
	problems := without(mapped(distinct(logdir.AllDirs(node)), info.inspect), nil)
	printFindings(c, "log directory", "log directories", info.dirs)
	if p := info.first; p != nil {
		c.printf("Found metadata: {cluster.id=%s, directory.id=%s, node.id=%d, version=1}\n\n",
			p.ClusterID, p.DirectoryID, p.NodeID)
	}
	printFindings(c, "problem", "problems", texts(problems))
	return choose(len(problems) > 0, errReported, nil)
}

// inspect adds a directory, and returns its problem.
func (s *storageInfo) inspect(dir string) error {
	if stat, err := os.Stat(dir); err != nil || !stat.IsDir() {
		return failf("%s %s", dir, choose(err != nil, "does not exist", "is not a directory"))
	}
	s.dirs = append(s.dirs, dir)
	p, err := readMetaProperties(dir)
	if err != nil {
		return cmp.Or(failIf(errors.Is(err, fs.ErrNotExist), "%s is not formatted.", dir), err)
	}
	s.first = cmp.Or(s.first, &p)
	return cmp.Or(failIf(p.ClusterID != s.first.ClusterID, "Mismatched cluster IDs between storage directories."),
		failIf(p.NodeID != s.first.NodeID, "Mismatched node IDs between storage directories."))
}

func printFindings(c *call, singular, plural string, lines []string) {
	if len(lines) > 0 {
		c.printf("Found %s:\n  %s\n\n", choose(len(lines) == 1, singular, plural), join(lines, "\n  "))
	}
}
