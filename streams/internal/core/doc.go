// Package core runs a topology. It reaches brokers, disk and clock through the interfaces in
// ports.go and starts no goroutines, so the same code runs in production, in streams.Test and in
// the simulator.
//
//	Topology + partition counts --NewPlan--> Plan --Assign--> the tasks of each Worker
//
//	Client.Poll --> inputs of a Task --by position---> operators --> Client.Produce
//	     |                                               |   ^
//	     | changelog (restore, standby)                  v   |
//	     '-----------> Disk <---after the commit-------- State
//
// Terms:
//
//	stage    source topics that meet in stores, and these stores (a sub-topology in Kafka Streams)
//	task     partition i of all topics of a stage
//	worker   the tasks of one instance, which share one transaction
//	position the place of a record or timer in an order that depends only on the input topics
//	lane     the records of an input that come from one sender: an input partition, or an upstream task
//	version  the description of a topology, without its functions; each committed offset names one
//	fill     the repeated reading of an input partition, for a table that an earlier version did not have
//
// A task always takes the record or timer with the lowest position. If that is the lower bound of an
// empty lane, it waits. With each commit it sends its own position to all partitions of its
// repartition topics, as their watermark. So every task does the same in every run, as in the
// conservative simulation of Chandy and Misra.
//
//	task_order.go        the merge of lanes and timers
//	input_*.go           where positions come from, and how they survive a restart
//	worker_idle.go       idle partitions
//	task_alignment.go    bounded memory, and why there is no deadlock
//	input_copy.go        memory of the records that wait
//	version_changes.go   the changes of a topology that stop the start
//	input_fill.go        new tables
//
// The changelog is the truth. The disk holds a prefix of its committed records, and the length of
// that prefix. So there is one way to handle any failure: discard the Worker and create a new one.
//
// Start reading at worker.go and worker_commit.go.
package core
