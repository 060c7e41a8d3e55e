// Package models contains sequential specifications for linearizability checks: how one
// partition's log, one committed offset, one consumer group and one key of a share group behave if
// requests are handled one at a time.
//
// Porcupine searches for an order of the concurrent operations in a history that
// such a model accepts. The order must keep each operation between its request and its response.
//
//	Log                 log.go     Produce, Fetch and ListOffsets for one partition
//	Committed           offset.go  OffsetCommit and OffsetFetch for one group and partition
//	Group               group.go   the classic group protocol, checked directly, without Porcupine
//	ShareKey            share.go   ShareFetch and ShareAcknowledge for one key under one leader
//
// Two further models are the actions of a specification in tla/, with their guards. The simulator
// passes each step of the nodes to them (sim/invariant), and fails if a guard is false:
//
//	Quorum              quorum.go  the metadata quorum: MetaQuorum.tla
//	Transactions        txn.go     coordinators and partitions: Transactions.tla
//
// The models follow Apache Kafka's documentation (KIP-98 for producers). They import nothing
// from the broker, so that they cannot contain the same mistakes.
package models
