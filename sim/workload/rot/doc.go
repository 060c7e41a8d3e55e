// Package rot damages all replicas of one partition, at the end of a run. Each replica gets a range of damaged
// batches. Only those that no replica has intact may be lost, and the partition must become healthy again:
//
//	replica 0   a b # # # f g
//	replica 1   a b c # # # g
//	afterwards  a b c - - f g
package rot
