// Package unclean has unclean elections in topics of its own, whose records are not in the history. Those of the
// FaultsTopic happen during the workload, while clients go on (faults.go). Another one is played step by step after
// the faults have ended (unclean.go):
//
//	old leader   writes  writes alone  stopped ........................  must follow
//	new leader   writes  stopped ....  is elected, writes other records
//
// The old leader must give up its committed records, and end with those of the new one.
package unclean
