// Package unclean makes an unclean election in a topic of its own, after the faults have ended:
//
//	old leader   writes  writes alone  stopped ........................  must follow
//	new leader   writes  stopped ....  is elected, writes other records
//
// The old leader must give up its committed records, and end with those of the new one. The records are not in the
// history.
package unclean
