// Package replication has the actions of proof/replication_model.ivy with their guards. The simulator calls an action
// for each step of a node that replicates a partition, and a guard that is false is a Violation:
//
//	controller.go   Partition.Decide     admit, change_partition, reassign, cancel_reassignment, set_min_isr, register
//	replica.go      Replica, any role    replay, delete_records, remove_replica, crash, lose_storage, release_loss
//	leader.go       Replica that leads   write, handle_fetch, advance_hw, expand, drop
//	follower.go     Replica that follows fetch, append, learn_hw, truncate, restart_log
//
// A violation has the name of a rule of the proof (rules.go). The proof leaves some conditions without a name, such as
// that a fetch was sent before it is handled. Their violations have the name of the action.
//
// The model keeps the metadata, the messages and the state of each leader epoch itself. It gets the offsets and epochs
// of a replica's own Log from the node; package invariant compares those with the disk.
//
// It differs from the proof in these points:
//
//   - One step covers a batch of records, and a high watermark moves by any distance.
//   - An unclean election is allowed, and so is a loss in a partition with one replica or with Partition.IsUnsafe.
//   - A replica may copy a compacted log again (Replica.Discard), or take back unsynced records after a failed write.
//   - Logs are taken to agree in records that the leader had deleted before its epoch.
package replication
