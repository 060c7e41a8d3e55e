package broker

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// largeDescriptionBytes is the size from which on a tenant gets one description at a time from a shard.
const largeDescriptionBytes = 4 << 20

// limitDescription sets describedBytes, and returns the response, or an error after which clients try again. The
// description of one group, or a list, can be as large as all the state of a tenant. Its connections must not each
// hold a copy of that.
func (k *call) limitDescription(resp kmsg.Response) kmsg.Response {
	if k.describedBytes == 0 {
		k.describedBytes = wire.EstimateSize(resp)
	}
	if k.describedBytes < largeDescriptionBytes || !k.client().IsTenant ||
		k.conns.unreadBy(k.conn.principal) < largeDescriptionBytes {
		return resp
	}
	k.describedBytes = 0
	resp = wire.ErrorResponse(k.req.Body, kerr.CoordinatorLoadInProgress.Code)
	k.editResponse(resp)
	return resp
}

// unreadBy returns the bytes of the responses in memory that a principal has not read.
func (cs *connections) unreadBy(principal string) (bytes int) {
	for _, id := range slices.Sorted(maps.Keys(cs.byID)) {
		if c := cs.byID[id]; c.principal == principal {
			bytes += c.unread
		}
	}
	return bytes
}
