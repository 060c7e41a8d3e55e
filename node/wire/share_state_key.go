package wire

import (
	"strconv"
	"strings"

	"odradek/node/env"
)

// ShareStateKey returns the coordinator key of a share partition: "group:topicId:partition".
func ShareStateKey(group string, topic [16]byte, partition int32) string {
	return group + ":" + env.UUID(topic).String() + ":" + strconv.Itoa(int(partition))
}

// CanonicalShareStateKey returns the key as ShareStateKey spells it, or false if it is malformed. The group may
// contain colons.
func CanonicalShareStateKey(key string) (string, bool) {
	rest, index := cutLastField(key)
	group, id := cutLastField(rest)
	partition, indexErr := strconv.ParseInt(index, 10, 32)
	topic, idErr := env.ParseUUID(id)
	if indexErr != nil || idErr != nil || strings.TrimSpace(group) == "" {
		return "", false
	}
	return ShareStateKey(group, topic, int32(partition)), true
}

func cutLastField(key string) (rest, field string) {
	i := strings.LastIndexByte(key, ':')
	return key[:max(i, 0)], key[i+1:]
}
