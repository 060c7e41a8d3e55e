// Package clock compares the system clock with those of other nodes, and passes the result to all
// machines of this node:
//
//	every 5 s, after a jump, when a node joins --> Check --> vote --> machine.ClusterTime
//
// Between two rounds the time follows the monotonic clock, so a jump has no effect before others
// confirm it. Start reading with vote (vote.go).
package clock
