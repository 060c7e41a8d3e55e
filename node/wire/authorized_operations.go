package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// Authorized operations without an authorizer, as bits numbered by Kafka's AclOperation, and the value
// for clients that did not request them.
const (
	ClusterOperations      = 8096
	TopicOperations        = 3576
	OperationsNotRequested = -2147483648
)

// Types of endpoints in a DescribeCluster request.
const (
	BrokerEndpoints     = 1
	ControllerEndpoints = 2
)

// limitOperations removes the operations that a client may not do from the authorized ones.
func limitOperations(client Permissions, of kmsg.ACLResourceType, name string, bits *int32) {
	for op := opRead; *bits>>op > 0; op++ {
		if *bits&(1<<op) != 0 && !client.Sees(Action{op, of, name}) {
			*bits &^= 1 << op
		}
	}
}

// limitClusterOperations is limitOperations for the cluster. A client that may not describe it gets none.
func limitClusterOperations(client Permissions, bits *int32) {
	if *bits > 0 && !client.Sees(ClusterAction(opDescribe)) {
		*bits = 0
	}
	limitOperations(client, clusterResource, ClusterName, bits)
}

func limitDescribedCluster(client Permissions, resp *kmsg.DescribeClusterResponse) {
	limitClusterOperations(client, &resp.ClusterAuthorizedOperations)
}
