// Package coordinator runs a state machine whose state is stored in the log of a partition: for
// example consumer groups in __consumer_offsets. A Runtime lives for one leader epoch of the
// partition, on the node that leads it:
//
//	Load: read the log, replay it --> active
//	                                     |
//	requests, timers, results ------> a step of the StateMachine --> Outcome
//	of messages                                                     |
//	         batches (plain, transactional, or markers) <-----------+
//	                         |                                      |
//	                         v appended, then committed             |
//	         responses, and messages to other nodes, are sent <-----'
//
// The state in memory is ahead of the committed log. So responses and messages are sent only when
// all batches appended before them are committed. If records or the leadership are lost, waiting
// requests get an error and the Runtime ends. The next Runtime loads the log again.
//
// If the log cannot be written (fewer replicas are in sync than min.insync.replicas, for example),
// the Runtime is paused: it refuses writes, and answers reads from the committed state
// (runtime_pause.go).
//
// What clients add to the state is charged to their principals, and refused beyond their limits (owners.go).
//
// The package depends neither on the broker nor on a particular state machine. Log and Host are its
// interfaces to the node. LeaderClient sends requests to the leaders of partitions.
//
// Start reading in state_machine.go, then runtime.go and runtime_step.go.
package coordinator
