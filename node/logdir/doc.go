// Package logdir maintains the log directories of a node: everything in them but the logs of
// partitions (package storage) and the metadata log (package metalog).
//
//	Set             which directories exist, their ids, which are offline   meta.properties
//	SpaceMonitor    how much room their disks have                          odradek-reserve
//	StallMonitor    whether their disks respond
//	Manifests       which logs they must contain                            odradek-manifest
//	StorageMark     whether they are older copies                           in the manifest
//	OldJournals     the records that an earlier process left in journals    odradek-journal-*
//	DeletedDirs     partitions that wait for their removal                  *-delete
//	FinalizedLevel  which binaries may use them                             in meta.properties
//
// Each of these parts owns its state. Manager creates them, and takes them through a start:
//
//	Open: identify, list --> (metadata log catches up) --> Load: duplicates, journals, manifests
//	                                                         '--> Startup, for the shards
//
// All of this runs on machine 0. The package sends no messages: it reports to a Listener. The
// shards use only its values, such as Dir, Space and Startup.
//
// Start reading with Manager (manager.go).
package logdir
