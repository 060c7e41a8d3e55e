// Package admin has the operations on a cluster that "odradek topic", "group", "cluster" and
// "transaction" share with Kafka's tools. It returns values and errors, and prints nothing.
//
//	odradek ... --cluster.Flags--> *kgo.Client ----.
//	                                               +--> admin --values--> console, or the tool's format
//	kafka-*.sh --client.Config--> *client.Admin ---'
//
// The files, by subject:
//
//	cluster.go        brokers, and the metadata quorum
//	config.go         configs of topics and brokers
//	coordinator.go    waits for the coordinator of a group or a transactional id
//	election.go       elections of partition leaders
//	group*.go         members, lag, and resets of offsets
//	log_dirs.go       log directories, with the sizes of their replicas
//	offsets.go        the offsets at the ends of a log, or at a time
//	reassignment.go   starts, cancels and lists moves of replicas
//	replica_lag.go    how far each replica is behind its leader
//	throttle.go       the configs that limit the rate of moves
//	topic*.go         partitions and their health: the one definition of "under-replicated"
//	transaction*.go   lists transactions, and finds and aborts those that hang (KIP-664)
//	unreachable.go    lets requests succeed although a broker has just stopped, or is silent
//
// Package scale below it adds and removes brokers, and package planner chooses the moves for that.
// Package diagnosis finds the problems of a cluster.
//
// A function that sends to a single node takes a kmsg.Requestor, so that the caller can choose the node.
// Errors of the protocol wrap a *kerr.Error.
package admin
