// Package invariant checks the internal state of simulated nodes after every step. It finds
// violations of the replication protocol at the moment when they happen, often long before a
// client could notice them:
//
//	step of machine 0 --> metadata image --> one state for each partition epoch; epochs and the
//	                                         version of a process only grow; the leader is in the
//	                                         ISR; ISR and ELR are disjoint
//	                          |              ids are not given twice (ids.go); a node has only the roles
//	                          '------------> that it was given (roles.go); a snapshot has all (snapshot.go)
//	step of a shard ----> its replicas ----> one process leads in a leader epoch; its high watermark
//	                         |               never decreases; no replica truncates below it; nothing
//	                         |               expires early because of a wrong clock (clock.go); only a
//	                         |               leader coordinates groups or transactions (coordinator.go)
//	                         | when the high watermark or the ISR has changed, and regularly
//	                         v
//	durable disks ------> all members of ISR and ELR have all committed records, and the same ones
//	                      (of a compacted log: all that compaction must keep, see CompactedCopy)
//	open logs ----------> what counts as synced is synced; a truncation leaves no later file (log_files.go);
//	                      epochs, producers and aborted transactions follow from the batches (log_derived.go)
//	changes of a disk --> they come in a safe order (disk_steps.go); a start after a crash or damage at that
//	                      moment finds the records, or reports their loss (rehearsals.go)
//	log directories ----> they have the storage mark; missing files are noticed without a restart (log_dirs.go)
//	object store -------> it has what replicas have deleted, and all that a restore needs (tiers.go)
//	replication --------> each is an action of the proved model, and keeps its rules (replication.go)
//	written files ------> the previous binary can read them, until the upgrade is finalized (upgrade.go)
//	metadata logs ------> each step is an action of models.Quorum (quorum_steps.go)
//	committed batches --> each of a transaction is an action of models.Transactions (transaction_steps.go)
//	coordinators -------> their steps and records keep rules, and a reload gives their state (coordinator_steps.go)
//	inventories --------> accounts equal a recount; work that has begun ends after the faults (inventory.go)
//
// Checker is the main type; it implements world.Inspector. checker.go shows how it is called,
// metadata.go, replica.go and disk.go contain the checks in the order of the picture.
//
// A shard reports which of its replicas a step may have changed (replicas.Set.InspectChanged), and only these are
// checked. Code that changes a replica in a new way has to report that; Checker.VerifiesChanges finds the places
// that do not.
//
// The Checker does not trust what a node reports. It reads the records of a replica from the
// disk, as a power cut would leave it, and takes the ISR and ELR from the newest metadata that any
// node has replayed.
//
// After a restore from the object store the checks begin again, with the new cluster (restore.go). So do those
// of a partition after an unclean election (unclean.go). They go on across an adoption (adoption.go).
//
// The text of a violation begins with its name, for example "two-leaders: t-0: ...". Tests and the
// minimizer compare these names.
package invariant
