// Package controller is machine 0 of a node. Every node has one, whatever its process.roles are. It
//
//   - keeps the metadata log, as a voter or as an observer (metadata_log.go, metadata_role.go);
//   - keeps it apart from other metadata logs (the files log_*.go), and reports a missing quorum (quorum_watch.go);
//   - decides all changes of the metadata while this node is the active controller
//     (active_controller.go);
//   - forwards requests of this node to the active controller (forward.go);
//   - registers the broker and sends its heartbeats (registration.go);
//   - compares the clock with those of other nodes (clock.go);
//   - starts and stops the node (start.go, shutdown.go), and maintains its log directories
//     (the files dir_*.go).
//
// The path of a request that changes metadata, for instance CreateTopics:
//
//	shard -- message.ForwardRequest --> Forward (forward.go)
//	                                      |  this node is active       another node is active
//	                                      v                                v
//	                    activeController.handle (active_decide.go) <-- startRequest (peers.go) on that node
//	                                      |  one change at a time: active_controller.go
//	                                      v
//	                               meta.Controller -- records --> metadata log (package quorum)
//	                                                                  | committed
//	shards <-- Change ------------------ metadata_log.go <------------'
//	   '-- Replayed, from all shards --> response
//
// The decisions themselves are in package meta. The controller exchanges messages with the shards of
// its node: they implement message.Shard, it implements message.Controller. It does not import
// the packages broker and replicas.
//
// Start reading with Controller (controller.go) and startNode (start.go).
package controller
