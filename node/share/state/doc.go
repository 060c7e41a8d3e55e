// Package state is the share coordinator (KIP-932). It stores which records of a partition a share group has finished,
// and how often the others were delivered. A Coordinator is a coordinator.StateMachine on one partition of
// __share_group_state:
//
//	group coordinator --- Initialize, Delete, ReadSummary --.
//	                                                        +--> Coordinator --> snapshot, update, update, ...
//	partition leader ---- Read, Write ----------------------'
//
// A share partition is a partition of a topic as one share group sees it. Two epochs fence its writers. The group
// coordinator raises the state epoch when it replaces the state. A leader raises the leader epoch when it reads.
//
// A request may arrive twice, or late. So within a state epoch the state only grows, and the order of writes does not
// matter (batches.go).
//
// The log is not compacted. It is pruned: the records before the oldest snapshot in use are deleted. A share partition
// with few writes is cold. It gets a new snapshot from time to time, so that it does not keep the log (cleanup.go).
//
// Start reading in requests.go.
package state
