// Package machine has what the controller and the shards of a node have in common: the current
// step, tasks, timers, probes, messages to other machines of the node, and links to other nodes.
//
//	           +------------------------------ Machine --------------------------+
//	events --> | disk operations -> tasks | responses -> the function that waits | --> effects
//	           | time -> timers           | responses of other nodes -> links    |
//	           +--------------------- all other events ---> owner ---------------+
//
// A machine sends another one a Message, or a Request whose response comes in a later step. Both are
// immutable values with a method that is called in the receiver:
//
//	SendRequest(m, to, version, q, done) --> q.Serve(receiver, from, reply) ... reply(a) --> done(a)
//	m.SendMessage(to, msg)               --> msg.Receive(receiver, from)
//
// The receiver is the part of the machine that has the type of the method's first parameter (AddReceiver).
// So "go to definition" on the value that is sent leads to the code that handles it.
//
// Work must not outlive its owner. So a role that can end while the machine runs has a Scope, and
// starts its tasks and timers there: the active controller, a coordinator, the leader of a share
// partition, the puller of an observer. A response still arrives after the end, because a request
// may wait for it; its function checks Scope.HasEnded.
package machine
