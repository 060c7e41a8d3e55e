// Package world simulates computers in one thread: a clock, nodes with their disks, and a network. Time is
// virtual, and every random decision comes from one seed. It does not depend on workloads or guarantees.
//
// A node runs the same code as in production: machines (env.Machine), which take one event at
// a time and return effects. In production node/host carries out the effects, here a World does:
//
//	client --frame--> Conn --pieces--> wire.Splitter --env.Request--> mailbox --Step--> effects
//	   ^                                                                                   |
//	   +---- pieces <---- Reply (parts in files are read when they are sent) <-------------+
//	                      Disk: page cache and durable state <----------------------------+
//
// All data between two nodes, or between a client and a node, passes a pipe, which network
// faults block, delay and clog:
//
//	machine --env.Dial--> dialAttempt --> accept: ConnOpened at the other node, Dialed at this one
//	endpoint --pieces--> pipe --delay--> [blocked: stalled until the block ends] --> endpoint --env.Request-->
//
// The main types are:
//
//	World      the queue of events, the clock, the nodes and the network; it carries out a faults.Plan
//	Node       a computer: its Disk stays while its processes start and end
//	Conn       the connection of a client
//	Inspector  checks the state of the nodes after every step (package invariant)
//
// Rules that hold everywhere: events are ordered by time and then by sequence number. An effect
// is never carried out within the step that returned it. Every event, every effect and the
// disks enter a hash (trace.go), by which a refactoring can prove that it changed nothing. A
// machine that panics, sends a message to a machine that does not exist, or changes bytes that
// it has given away ends the run.
package world
