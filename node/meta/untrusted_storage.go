package meta

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// Tagged fields that Odradek adds to BrokerRegistration. Each is a list of ids of 16 bytes.
const (
	untrustedDirsTag   = 20000
	untrustedTopicsTag = 20002
)

// UntrustedStorage is the storage of a restarted broker that may lack acknowledged records: because topics are
// flushed rarely and the node was not shut down cleanly, or because a directory is an older copy.
type UntrustedStorage struct {
	Dirs []env.UUID
	// Topics limits the loss to the topics that set flush.messages themselves, so that the choice of their
	// owner costs other topics nothing. nil: all topics in Dirs are untrusted.
	Topics []env.UUID
}

// AddTo adds the storage to a registration.
func (u UntrustedStorage) AddTo(req *kmsg.BrokerRegistrationRequest) {
	if len(u.Dirs) == 0 {
		return
	}
	req.UnknownTags.Set(untrustedDirsTag, joinIDs(u.Dirs))
	if u.Topics != nil {
		req.UnknownTags.Set(untrustedTopicsTag, joinIDs(u.Topics))
	}
}

func joinIDs(ids []env.UUID) (list []byte) {
	for _, id := range ids {
		list = append(list, id[:]...)
	}
	return list
}

// idsInTag returns the ids in a tagged field of a request.
func idsInTag(tags *kmsg.Tags, tag uint32) (ids []env.UUID) {
	tags.Each(func(key uint32, value []byte) {
		for ; key == tag && len(value) >= len(env.UUID{}); value = value[len(env.UUID{}):] {
			ids = append(ids, env.UUID(value))
		}
	})
	return ids
}

// untrustedDirsOf returns a function that returns the directories in which a registering broker may lack
// records of a topic. The broker's metadata may be old, so the topic's current config counts, too.
func (c *Controller) untrustedDirsOf(req *kmsg.BrokerRegistrationRequest) func(*Topic) []env.UUID {
	dirs, isListed := idsInTag(&req.UnknownTags, untrustedDirsTag), map[env.UUID]bool{}
	for _, id := range idsInTag(&req.UnknownTags, untrustedTopicsTag) {
		isListed[id] = true
	}
	return func(t *Topic) []env.UUID {
		if len(isListed) == 0 || isListed[t.ID] || c.image.DelaysFlush(t.Name, false) {
			return dirs
		}
		return nil
	}
}

// DelaysFlush reports whether a topic may acknowledge records before they are synced. It returns byDefault if
// the topic does not set flush.messages.
func (im *Image) DelaysFlush(topic string, byDefault bool) bool {
	value, isSet := im.Configs(ResourceTopic, topic).Get("flush.messages")
	if !isSet {
		return byDefault
	}
	return strings.TrimSpace(value) != "1"
}
