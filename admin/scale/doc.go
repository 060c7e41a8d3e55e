// Package scale grows and shrinks a cluster through Kafka's protocol. It prints nothing.
//
//	brokers --Load--> Layout --Plan(Goal)--> Plan --Execute--> throttle, reassign, wait, elect, unthrottle
//	                    |        package planner                (mover.go, throttle.go, progress.go)
//	                    `--CheckStop--> Obstacles
//
// membership.go cordons a broker, and removes a node. disk_plan.go and disk_mover.go move replicas between the log
// directories of a broker.
//
// All state is in the cluster: the reassignments in progress, the throttles and the cordons. A plan is not saved.
// The next plan begins where the reassignments in progress end, and its execution waits for them. That is how
// a command continues after it was interrupted.
//
// Kafka's protocol has no lock. Instead, an execution starts a move only if the partition has the replicas that the
// plan expects, and ends with ErrConflict when it sees a reassignment that is not its own.
package scale
