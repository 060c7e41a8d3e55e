// Package groupmodel has a client that is the only user of a few groups and topics. It makes one random change at a
// time, keeps a model of what the coordinator must have then, and compares every response with it:
//
//	commit, delete, transaction --> offsets --+                    offsets.go, expiry.go, txn.go
//	join, leave, subscribe -------> members --+--> fetch, describe, list       members.go, describe.go
//	create, enlarge, delete ------> topics ---+                                topics.go
//
// Its parts are a coordinatorLink (link.go), a modelAdmin (topics.go) and a modelProducer (producer.go). A modelGroup
// makes the comparisons that need no further requests.
//
// Between two changes the state is in the log, and so the comparisons hold after any fault and reload. If a fault
// leaves the state of a group unknown, the client abandons it and takes another. The history has none of these
// operations.
package groupmodel
