// Package planner decides which replicas to move between brokers. Its functions are pure: the same
// Cluster gives the same moves.
//
//	Cluster --> required changes --> racks --> replicas --> bytes --> leaders --> []Move
//	            (required.go)        '------ balance.go -------'     (leaders.go)
//	                  |                                                 ^
//	                  '------------------ Required ---------------------'
//
// A step does not undo what those before it have achieved:
//
//	required   replicas leave draining brokers, and each partition gets its replication factor
//	racks      the replicas of a partition are spread as evenly over the racks as the brokers allow
//	replicas   their numbers differ by at most one between brokers, as far as the racks allow
//	bytes      a large replica is exchanged for a small one while two brokers differ by over a fifth of the mean
//	leaders    the numbers of preferred leaders are as even as the replicas allow; this copies nothing
//
// Where there is a choice, a broker gets a replica of a topic of which it has few.
//
// The steps change a model of the cluster (model.go). The moves are the difference between the model's first
// and last state, so a replica is copied at most once.
//
// BalanceDisks (disks.go) plans the moves between the log directories of one broker.
package planner
