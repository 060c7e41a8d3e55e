package tier

import (
	"fmt"
	"path"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/meta"
)

// The keys of a partition's objects. Segments that are in use sort as in the log.
//
//	topics/TOPIC-ID/PARTITION/segments/VERSION-BASE-NONCE
//	topics/TOPIC-ID/PARTITION/pages/VERSION-BASE-NONCE
//	packs/VERSION-0-NONCE
const (
	TopicsDir   = "topics/"
	PacksDir    = "packs/"
	segmentsDir = "segments/"
	pagesDir    = "pages/"
)

func dirOf(p meta.PartitionKey) string { return fmt.Sprintf("%s%v/%d/", TopicsDir, p.Topic, p.Index) }

// KeyOf returns the key of an object. That of a segment in a pack does not depend on the partition.
func KeyOf(p meta.PartitionKey, o *meta.RemoteObject) string {
	if o.IsInPack() {
		return PacksDir + Name{Version: o.Version, Nonce: o.Nonce}.String()
	}
	return dirOf(p) + subdirOf(o.Level > 0) + Name{o.Version, o.Base, o.Nonce}.String()
}

func subdirOf(isPage bool) string {
	if isPage {
		return pagesDir
	}
	return segmentsDir
}

// parsePartition returns the partition with these parts of a key. It is meaningless if they are of another program.
func parsePartition(topic, index string) meta.PartitionKey {
	id, _ := env.ParseUUID(topic)
	n, _ := strconv.ParseInt(index, 10, 32)
	return meta.PartitionKey{Topic: id, Index: int32(n)}
}

// Name is the last part of a key. See meta.RemoteObject for its fields.
type Name struct{ Version, Base, Nonce int64 }

func (n Name) String() string { return fmt.Sprintf("%020d-%020d-%d", n.Version, n.Base, n.Nonce) }

// ParseName returns the name in a key. ok is false for an object of another program.
func ParseName(key string) (n Name, ok bool) {
	rest := path.Base(key)
	for _, field := range []*int64{&n.Version, &n.Base, &n.Nonce} {
		var digits string
		digits, rest, _ = strings.Cut(rest, "-")
		*field, _ = strconv.ParseInt(digits, 10, 64) // the comparison below fails after an error
	}
	return n, n.String() == path.Base(key)
}
