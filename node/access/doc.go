// Package access decides which client may do which operation, with the semantics of Kafka's
// StandardAuthorizer.
//
//	metadata log --replay--> Set of ACLs --.
//	                                        >-- Policy.Decide --> Decision --> audit log
//	request --access rules--> wire.Action -'
//
// The access rules in package wire say which actions a request needs. Each machine of a node has an
// Authorizer that applies them, with the Set in its own image of the metadata. A change of ACLs is
// replayed in one step, so no request sees a part of it.
//
// Start reading with Policy.Decide (policy.go) and Authorizer (authorizer.go).
package access
