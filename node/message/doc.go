// Package message has the messages between the controller of a node and its shards. The two
// share no other state than these messages carry.
//
//	controller --- Change, MetadataStale, StopRequest, ... -------> Shard      (to_shard.go)
//	           --- DirOffline, DirSpace, JournalsReplayed, ... ---> Replicas   (to_replicas.go)
//	shard -------- ForwardRequest, Replayed, DirFailed, ... ------> Controller (to_controller.go)
//
// A message is an immutable value. Its method Receive calls the interface of its receiver; a
// request has Serve instead, and gets one response. Package machine delivers both. The messages
// between shards are private to the packages broker and replicas.
package message
