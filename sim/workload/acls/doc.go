// Package acls checks permissions. The nodes and the usual clients are super users. Other principals test two things:
//
//	revocation.go  when a change of ACLs takes effect on connections that are in use
//	rounds.go      what random ACLs allow, through every API (probes*.go). The expected responses come
//	               from a model of Kafka's authorizer (model.go, response.go)
package acls
