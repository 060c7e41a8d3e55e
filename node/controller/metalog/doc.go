// Package metalog is the metadata log on one node. Every node has a replica of it: a voter takes
// part in Raft (package quorum), an observer pulls the committed records from a voter.
//
//	other voters <-- Peers, ReceiveRaft --> Replica as voter ----.
//	a voter's PullServer --> puller ------> Replica as observer -+--> Log --> image, Listener
//	                                            ^
//	                            role: opens it, and changes between the two
//
// Log creates the parts and applies the committed records. Each part owns its state:
//
//	Replica       the open log, and what it says about the voters
//	role          opens the log again: in the other role, after damage, in another directory
//	Peers         which controller is active; the links to the controllers
//	puller        the pulls of an observer
//	PullServer    the pulls of other nodes; Observers has their progress
//	Guard         refuses nodes with another metadata log; history has the evidence on disk
//	Versions      refuses nodes that are too old, and stops this one if it is
//	watch         reports a missing quorum
//	prober        finds out why a voter is refused; removalCheck, whether it was removed
//	Monitor       gets the steps that the simulator checks
//
// Start reading with Log (log.go).
package metalog
