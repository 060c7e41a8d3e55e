package logdir

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"odradek/node/env"
)

// MetaPropertiesFile is the file of a log directory that names its node and cluster.
const MetaPropertiesFile = "meta.properties"

// MetaProperties is the content of meta.properties, version 1 (KIP-631, KIP-858). It says to which
// node and cluster a log directory belongs:
//
//	version=1
//	cluster.id=<text, usually a UUID>
//	node.id=<number>
//	directory.id=<UUID>
//	odradek.version=<number>    not in Kafka; missing if it is 0
type MetaProperties struct {
	ClusterID   string
	NodeID      int32
	DirectoryID env.UUID
	Level       int16 // finalized level of odradek.version; a binary that does not support it must not start
}

// levelKey is the key of MetaProperties.Level.
const levelKey = "odradek.version"

// Encode returns the file's text.
func (p MetaProperties) Encode() []byte {
	text := fmt.Appendf(nil, "version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s\n",
		p.ClusterID, p.NodeID, p.DirectoryID)
	if p.Level == 0 {
		return text
	}
	return fmt.Appendf(text, "%s=%d\n", levelKey, p.Level)
}

var metaKeys = []string{"version", "cluster.id", "node.id", "directory.id"}

// ParseMetaProperties reads the file's text, written by this broker or by Kafka. It ignores
// comments and unknown keys. Errors name the line, or the missing key.
func ParseMetaProperties(text []byte) (p MetaProperties, err error) {
	seen, n := map[string]bool{}, 0
	for line := range strings.Lines(string(text)) {
		n++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		key, value, _ := strings.Cut(line, "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		if seen[key] {
			return p, fmt.Errorf("line %d: duplicate key %s", n, key)
		}
		seen[key] = true
		if err := p.set(key, value); err != nil {
			return p, fmt.Errorf("line %d: %s: %w", n, key, err)
		}
	}
	for _, key := range metaKeys {
		if !seen[key] {
			return p, fmt.Errorf("%s is missing", key)
		}
	}
	return p, nil
}

var errEmpty = errors.New("is empty")

func (p *MetaProperties) set(key, value string) (err error) {
	switch key {
	case "version":
		if value != "1" {
			return fmt.Errorf("%q is not 1", value)
		}
	case "cluster.id":
		p.ClusterID = value
		if value == "" {
			return errEmpty
		}
	case "node.id":
		p.NodeID, err = parseNode(value)
	case "directory.id":
		p.DirectoryID, err = env.ParseUUID(value)
	case levelKey:
		p.Level, err = parseLevel(value)
	}
	return err
}

func parseLevel(value string) (int16, error) {
	level, err := strconv.ParseUint(value, 10, 15)
	if err != nil {
		return 0, fmt.Errorf("%q is not a level", value)
	}
	return int16(level), nil
}

func parseNode(value string) (int32, error) {
	id, err := strconv.ParseInt(value, 10, 32)
	if err != nil || id < 0 {
		return 0, fmt.Errorf("%q is not a node id", value)
	}
	return int32(id), nil
}
