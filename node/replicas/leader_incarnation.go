package replicas

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// Replication relies on a leader epoch having one leader process. That holds within one metadata log. Controllers
// that were restored from a copy give the same epoch to another process, which may have other records. So the first
// fetch of a session names the process that the follower's metadata know, and any other process refuses it.

// incarnationTag is a tagged field of Fetch requests: the incarnation id of the broker that is expected to respond.
const incarnationTag = 20011

// nameIncarnation adds the registered incarnation of a broker to a request for it.
func (s *shard) nameIncarnation(req *kmsg.FetchRequest, node int32) {
	if b := s.image.Broker(node); b != nil {
		req.UnknownTags.Set(incarnationTag, bytes.Clone(b.Incarnation[:]))
	}
}

// IsForOtherProcess reports whether a fetch names another incarnation of this broker.
func (s *Set) IsForOtherProcess(req *kmsg.FetchRequest) bool {
	if req.UnknownTags.Len() == 0 {
		return false
	}
	named, found := wire.TaggedField(&req.UnknownTags, incarnationTag)
	return found && !bytes.Equal(named, s.shard.incarnation[:])
}
