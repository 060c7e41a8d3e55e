// Package loss has the reasons for which a replica counts as having lost its storage, and the one
// record of that fact: a State in memory, and a flag on disk that outlasts a restart.
//
//	evidence -> Reason -> WriteFlag -> State.Declare -> leaves ISR and ELR -> flag removed -> follows
//
// Package recovery finds most losses, when a log is opened. It writes the flag. Losses that are found
// while the replica runs have none.
package loss
