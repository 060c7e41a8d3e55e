package broker

// DescribeClientQuotas, key 48, versions 0 and 1: the quotas that the shard has replayed (KIP-546).

import "github.com/twmb/franz-go/pkg/kmsg"

func init() { addHandler((*shard).describeClientQuotas) }

// describeClientQuotas handles a DescribeClientQuotas request.
func (s *shard) describeClientQuotas(k *call, req *kmsg.DescribeClientQuotasRequest) {
	k.reply(s.image.DescribeQuotas(req))
}
