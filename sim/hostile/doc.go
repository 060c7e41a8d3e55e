// Package hostile is a client that tries to end, stall or open a node with its requests. It knows no API by
// itself: the requests come from the table in package wire and from the types of kmsg, so a new API is
// covered without new code.
//
//	session: field name -> valid value --fill--> request --mutate--> frame --> node
//	   ^                                                                        |
//	   '--------------- learn: member id, producer id, topic id, ... <---- response
//
// An episode begins with a conversation that creates valid state, such as a member of a group or an open
// transaction. Requests of all APIs follow. They use that state, and so get past the first check.
//
// Generator makes the requests, and can be driven by any loop. Run drives it against a Cluster, simulated or
// real, and judges the result:
//
//	create the victim's data -> episodes, with a probe after each -> no election? data unchanged?
//	  -> restart all nodes -> every coordinator loads? data unchanged?
//
// In the second act, RunTenant, all requests are valid. A tenant with small quotas plays several scenes at once,
// and leaves. A scene is the script of one client, and an actor is the coroutine that runs a script.
//
//	tenant:  | scenes: store records or state, set configs, use them | leaves
//	others:  | the administrator and a well-behaved tenant are served all the time
//	nodes:   normal work and memory | peak of memory | normal again? | restart
//
// Start reading with Run (run.go) and Generator (generator.go), or with RunTenant (tenant.go).
package hostile
