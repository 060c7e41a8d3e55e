// Package moves has a client that sends replicas to random log directories of their brokers, which also cancels and
// redirects moves. The other workloads and the invariants check the records. When the faults have ended, all moves
// must end, and one more must reach its directory.
package moves
