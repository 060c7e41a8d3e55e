// Package proxy passes the requests of clients to a node, and intercepts chosen ones.
//
//	client --request--> session --> node      an Interception with a Code: the session responds itself
//	client <-response-- session <-- node      one without: the session resets the connection instead
//
// A Trigger calls a function while a request or a response is held, so that a fault comes at an exact point of the
// client's work. RefuseWrites is the part of a killed application that the cluster sees.
//
// The proxy also notes when clients have used each API, and up to which offsets records were acknowledged.
// That orders records and faults without the timestamps of records, which their producers choose.
package proxy
