// Package proxy passes the requests of clients to a node, and intercepts chosen ones.
//
//	client --request--> session --> node      an Interception with a Code: the session responds itself
//	client <-response-- session <-- node      one without: the session resets the connection instead
//
// It also notes up to which offsets records were acknowledged. That orders records and faults without
// the timestamps of records, which their producers choose.
package proxy
