// Package recovery rebuilds the metadata quorum from the files that survive, after a majority of the voters
// has lost its storage. It is the logic of "odradek cluster recover"; docs/operate/recovery.md is the guide. Kafka
// has no such command. All nodes are stopped meanwhile.
//
//	files of each node --Read--> Survey --Encode, Decode--> the surveys of all nodes, on one controller
//	                                                            | Decide: a pure function
//	                                                            v
//	                 a new metadata log with one voter <--Apply-- Plan --String--> the operator confirms
//	other nodes --Join--> an empty metadata log: they copy the new one at their next start
//
// A survey has the copies of the metadata log on a node, and the end of each partition's log. Any of them may
// be stale. So Decide takes the newest metadata (choose_copy.go), but elects from the partitions' logs
// (elect.go), and lets all counters jump beyond anything that was seen (plan.go). No file is deleted.
// The object store is a further source, and may be the only one (restore.go).
//
// Read, Apply and Join are tasks (env.Task). A Job runs them under node/host, or in the simulator.
package recovery
