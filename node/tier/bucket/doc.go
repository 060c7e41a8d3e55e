// Package bucket makes the object store a backup of one cluster. It uploads the metadata, and says which cluster may
// write. Package tier has the records.
//
//	head                  the owner, the checkpoints, and known damage; the only object that is ever replaced
//	heads/VERSION-...     a copy of it, in case it is deleted
//	metadata/VERSION-...  checkpoints: all metadata, with the roots of the remote logs
//	topics/..., packs/... see package tier
//
// The owner is a metadata log (quorum.Position). A cluster id would not do: it is the same after a restore, and in
// clusters that were made from one configuration.
//
//	every node            reads the head --> its shards upload, replace damaged objects, and delete local records
//	active controller     uploads a checkpoint --> swaps the head --> verifies objects, deletes unused ones
//	cluster recover       reads a checkpoint --> swaps the head to the new metadata log
//
// A swap fails unless the head is the one that was read. So after a restore the old cluster saves no further
// checkpoint, and thus deletes nothing that the restored one needs, whether it has noticed the restore or not.
//
// Keeper (keeper.go) does the periodic work, and Check (check.go) tests the store at the start of a node. On the active
// controller, writer.go saves checkpoints, history.go decides which of them stay, and audit.go verifies and deletes
// objects. Verifier (verify.go) also serves the commands.
package bucket
