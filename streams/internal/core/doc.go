// Package core runs a topology. It reaches brokers, disk and clock through the interfaces in
// ports.go and starts no goroutines, so the same code runs in production, in streams.Test and in
// the simulator.
//
//	Topology + partition counts --NewPlan--> Plan --Assign--> the tasks of each Worker
//
//	Client.Poll --> inputs of a Task --oldest first--> operators --> Client.Produce
//	     |                                               |   ^
//	     | changelog (restore, standby)                  v   |
//	     '-----------> Disk <---after the commit-------- State
//
// Terms:
//
//	stage    source topics that meet in stores, and these stores (a sub-topology in Kafka Streams)
//	task     partition i of all topics of a stage
//	worker   the tasks of one instance, which share one transaction
//
// The changelog is the truth. The disk holds a prefix of its committed records, and the length of
// that prefix. So there is one way to handle any failure: discard the Worker and create a new one.
//
// Start reading at worker.go and worker_commit.go.
package core
