// Package controller is machine 0 of a node. Every node has one, whatever its process.roles are.
// Controller only creates the parts of this machine, and passes events between them. Each part owns
// its state, and none knows the Controller:
//
//	logdir.Manager     the log directories
//	metalog.Log        the metadata log, as a voter or as an observer
//	active.Controller  decides all changes of the metadata while this node is the active controller
//	clock.Check        compares the clock with those of other nodes
//	bucket.Keeper      checks the object store, and uploads the metadata to it
//	lifecycle          starts and stops the node; readiness says when it serves
//	registration       registers the broker and sends its heartbeats
//	shardSet           how far the shards have replayed the metadata, and whether they respond
//	forwarder          brings requests of this node to the active controller, through the router
//	peerServer         serves the connections of other nodes and of tools
//	localAPI           the requests that need no active controller
//	publisher          passes the metadata to the shards, and credentials to the world
//
// The path of a request that changes metadata, for instance CreateTopics:
//
//	shard -- message.ForwardRequest --> forwarder --> router
//	                                        this node is active |    | another node is active
//	                                                            v    v
//	                                     active.Controller.Handle <-- peerServer on that node
//	                                                | records
//	                                                v
//	shards <-- message.Change -- publisher <-- metalog.Log, when they are committed
//	   '-- message.Replayed, from all shards --> shardSet --> response
//
// The controller meets the shards of its node only through package message. It does not import the
// packages broker and replicas. Format (format.go) prepares the directories of a new node.
//
// Start reading with Controller (controller.go) and lifecycle (lifecycle.go).
package controller
