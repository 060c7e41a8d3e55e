package broker

// DescribeClientQuotas, key 48, versions 0 and 1: the quotas that the shard has replayed (KIP-546).

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
)

func init() { addHandler((*shard).describeClientQuotas) }

// describeClientQuotas handles a DescribeClientQuotas request.
func (s *shard) describeClientQuotas(k *call, req *kmsg.DescribeClientQuotasRequest) {
	if meta.SelectsPrefixes(req) {
		k.reply(s.image.PrefixLimits().Describe(req))
		return
	}
	k.reply(s.image.Quotas().Describe(req))
}
