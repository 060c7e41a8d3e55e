package broker

// DescribeACLs (key 29), CreateACLs (key 30) and DeleteACLs (key 31), versions 1 to 3. A broker describes
// the ACLs that it has replayed, and forwards changes to the controller. The node that handles a request
// responds SECURITY_DISABLED if it has no authorizer.

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func init() {
	addHandler(handleACLs[*kmsg.DescribeACLsRequest])
	addHandler(handleACLs[*kmsg.CreateACLsRequest])
	addHandler(handleACLs[*kmsg.DeleteACLsRequest])
}

// handleACLs handles all requests about ACLs.
func handleACLs[Q kmsg.Request](s *shard, k *call, req Q) {
	switch describe, ok := k.req.Body.(*kmsg.DescribeACLsRequest); {
	case !wire.ValidACLs(req):
		k.closeConnection("a request about ACLs has a type or operation UNKNOWN")
	case ok:
		k.reply(s.authorizer.DescribeACLs(describe))
	default:
		k.forward()
	}
}
