// Package broker is the broker that clients connect to. New creates the machines of a node: the
// controller (package controller), and shards, which have the connections and the partitions.
//
//	client --frame--> shard of the connection --part--> shard of the partition
//	                       |        ^  results, by message
//	                       |        |
//	                       +-change-> controller: decide -> records -> metadata log
//	                                        |  durable
//	                                        v
//	                            every shard replays the records, then the response is sent
//
// A shard (shard.go) consists of parts. Each owns its state, and none refers to the shard:
//
//	connections --call--> dispatch --+--> handler (api_*.go) --> router --> replicas.Set of any shard
//	     |                           |       |                     ^
//	   quotas                        |       +--> fetches ---------'
//	                                 |       +--> producerIDs, metadataWaits
//	                                 +--> coordinators --> coordinatorKind: groups, transactions
//	                                 +--> delivery.Sessions --> delivery.Partitions: share groups
//	                                 +--> controller (forward.go)
//
// A request takes this path: conn.go orders the requests of a connection, allowances.go and turns.go those
// of all clients, and call.go parses one. Its row in package wire says where it goes: to a coordinator,
// to the controller, or to the handler that the file api_*.go of its API registers (handlers.go). The
// comment at the top of that file lists the versions and what is special about the API. Requests for
// several partitions go to their shards by scatter.go, and a Fetch to the shard of its session
// (fetches.go).
//
// The partitions of a shard are in package replicas. Groups and transactions are coordinated by the
// leader of a partition of __consumer_offsets or __transaction_state: coordinators.go runs one
// coordinator for each such partition, and coordinator_forward.go sends it the requests of clients.
// Another kind of coordinator is one more entry in coordinator_kinds.go.
//
// Broker and controller exchange only messages. The golden scripts of conformance run against
// this package.
package broker
