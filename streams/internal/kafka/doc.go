// Package kafka implements core.Client with franz-go, and creates the internal topics.
//
//	Connect --> Prepare: check the version, create topics --> Join --> record the version --> ... --> Close
//
//	group client    only joins and sends heartbeats; its balancer calls core.Assign
//	data client     reads the partitions that the worker names, produces, commits
//
// A Client is one member of the group. If it loses that membership, or does not know the outcome
// of a transaction, it returns an error, and the instance starts again with a new Client.
package kafka
