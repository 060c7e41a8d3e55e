package meta

import (
	"fmt"
	"strings"
)

const (
	maxTopicNameLength = 249 // Kafka's Topic.MAX_NAME_LENGTH
	maxDirNameLength   = 255 // of <topic>-<partition> in common file systems, in bytes
)

// metadataTopic is the topic of the metadata log, which clients cannot create.
const metadataTopic = "__cluster_metadata"

// JournalTopic is the name of a topic whose directories (<topic>-<partition>) would have the names of the
// journals in a log directory. Only a cluster that was adopted from Kafka can have it.
const JournalTopic = "odradek-journal"

// isReservedName reports whether the directories of a topic could collide with files of a node. Some file
// systems ignore case. No other file in a log directory has a name that ends with '-' and a number.
func isReservedName(name string) bool {
	return strings.EqualFold(name, JournalTopic) || strings.EqualFold(name, metadataTopic)
}

// CheckTopicName returns an error if the name is not valid for a topic (Kafka's
// Topic.validate; INVALID_TOPIC_EXCEPTION).
func CheckTopicName(name string) error {
	switch {
	case name == "":
		return fmt.Errorf("a topic name must not be empty")
	case name == "." || name == "..":
		return fmt.Errorf("a topic must not be named %q", name)
	case len(name) > maxTopicNameLength:
		return fmt.Errorf("a topic name of %d characters is longer than %d", len(name), maxTopicNameLength)
	}
	for _, c := range []byte(name) {
		if !isTopicNameByte(c) {
			return fmt.Errorf("topic name %q has a character other than ASCII letters, digits, '.', '_' and '-'", name)
		}
	}
	return nil
}

// isTopicNameByte reports whether topic names may contain the character.
func isTopicNameByte(c byte) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9') ||
		c == '.' || c == '_' || c == '-'
}

// collisionKey returns a key that is the same for names that collide, because metrics
// replace '.' by '_'. ok is false for names without either.
func collisionKey(name string) (key string, ok bool) {
	return strings.ReplaceAll(name, ".", "_"), strings.ContainsAny(name, "._")
}
