package broker

// SaslHandshake (key 17) and SaslAuthenticate (key 36) reach a shard only outside of a login, which
// node/host/sasl handles. DescribeUserScramCredentials (key 50) describes the users that the shard has
// replayed.

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func init() {
	addHandler(refuseLogin[*kmsg.SASLHandshakeRequest])
	addHandler(refuseLogin[*kmsg.SASLAuthenticateRequest])
	addHandler((*shard).describeCredentials)
}

// refuseLogin responds ILLEGAL_SASL_STATE.
func refuseLogin[Q kmsg.Request](_ *shard, k *call, req Q) { k.reply(wire.NoLoginResponse(req)) }

// describeCredentials handles a DescribeUserScramCredentials request.
func (s *shard) describeCredentials(k *call, req *kmsg.DescribeUserSCRAMCredentialsRequest) {
	k.reply(s.image.DescribeCredentials(req))
}
