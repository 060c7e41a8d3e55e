// Package adopt takes over the directories of a stopped Apache Kafka node, and gives them back. It is the logic of
// "odradek adopt"; docs/operate/adopt.md is the guide. Segments, indexes and producer snapshots are the same for
// both, and are neither copied nor changed. The package translates the rest:
//
//	Kafka                                      Odradek
//	*-offset-checkpoint of a log directory     recovery-point, cleaner-checkpoint and adopted-segments of each log
//	the metadata log                           a candidate for the first checkpoint (package quorum)
//
// FromKafka and ToKafka only read, and return a Plan. Its Apply changes the State of the node:
//
//	          move Kafka's files to logdir.KeptKafkaFiles, write ours
//	OfKafka ----------------------> Interrupted ----------------------> OfOdradek
//	        <----------------------             <----------------------
//	          Restore: delete ours,               if Odradek has run, write
//	          move the kept files back            the kept files again
//
// So there is one way out of every interruption: Restore. Neither Odradek nor Kafka starts on the files of the other.
//
// All functions with a task run in a recovery.Job, under node/host or in the simulator.
package adopt
