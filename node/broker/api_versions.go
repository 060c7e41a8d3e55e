package broker

// ApiVersions, key 18, versions 0 to 5. From version 3 on the client names its software, in version 5
// also the cluster and node that it expects (KIP-1242). The response to an unknown version has the
// format of version 0, UNSUPPORTED_VERSION, and the versions of ApiVersions (KIP-511).

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

func init() { addHandler((*shard).apiVersions) }

// apiVersions handles an ApiVersions request.
func (s *shard) apiVersions(k *call, req *kmsg.ApiVersionsRequest) {
	if wire.IsClockRequest(req) {
		k.reply(wire.NewClockResponse(s.SystemClock()))
		return
	}
	resp := &kmsg.ApiVersionsResponse{
		FinalizedFeaturesEpoch: -1,
		ErrorCode:              wire.CheckClient(req, s.image.ClusterID, s.node.config.NodeID),
	}
	if resp.ErrorCode == 0 {
		wire.ListVersions(resp, wire.ListedAPIs(wire.OnBroker))
		s.image.ListFeatures(resp, req.Version, meta.SupportedLevel(s.node.config))
	}
	k.reply(resp)
}

// replyUnknownVersion responds to an unknown version of ApiVersions.
func (k *call) replyUnknownVersion() {
	k.replyParts([]env.Part{{Bytes: wire.UnknownAPIVersions(k.req.CorrelationID)}})
}
