// Package checker decides whether a history of client operations is one that a correct, durable
// Kafka cluster could have produced. A history is the list of requests that clients sent, each with
// its response and the times of both.
//
//	simulator, real clients, a file of lines, Jepsen's EDN
//	        |
//	     History ----> Check: the sweep, O(n log n), for each
//	        |            partition    log_locate       the offset of every batch, and who sent it
//	        |              |          log_order        one order of appends and reads, by offset
//	        |              |          log_gaps         what can be at offsets that no response shows
//	        |              v          log_...          consumers, senders, log starts, timestamps
//	        |            group        group_...        committed offsets, generations, ownership
//	        |            share group  share_...        locks, counts, backoff, key order, dead letters
//	        |            transaction  txn_cycles       cycles of dependencies
//	        |
//	        +--------> CheckWithPorcupine: the same, and in addition Porcupine
//	                      |                for windows of logs, committed offsets and keys
//	                   Result ----> String, PorcupineViews; package report makes a page of it
//
// Where to start reading: History records operations (history.go, history_record.go), and Op describes
// one (history_op.go). Check runs all checks (check.go). The heart of the sweep are the end claims
// (log_end_claims.go) and their order (log_order.go). Options say what a correct system may do besides
// (check_result.go), and anomalies lists what can be wrong (check_anomalies.go).
//
// Terms:
//   - An anomaly is an observation that a correct system cannot cause.
//   - An operation is linearizable if it can have taken effect at one moment between its invocation
//     and its return. A history without such an order is called illegal, as in Porcupine.
//   - A partition is inconclusive if the sweep cannot find out whether there is such an order.
//   - A life of a consumer group lasts from its creation to its deletion. Kafka may delete an empty
//     group; when it is created again, its generations start from the beginning.
//
// The README beside this file states the exact condition of each anomaly, and the rules that a history
// must keep.
package checker
