package cluster

import (
	"slices"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/sim/world"
)

// MetadataDirOf returns the directory that is configured for the metadata log of a node.
func MetadataDirOf(n *world.Node) string {
	if slices.Contains(n.Dirs(), MetadataDir) {
		return MetadataDir
	}
	return n.Dirs()[0]
}

// VoterDirectory returns the directory id with which a node can be a voter now, or zero if it has none.
func VoterDirectory(n *world.Node) env.UUID {
	text, _ := n.Disk().Cached(MetadataDirOf(n) + "/" + logdir.MetaPropertiesFile)
	p, err := logdir.ParseMetaProperties(text)
	if err != nil {
		return env.UUID{}
	}
	return p.DirectoryID
}
