// Package limit divides the limits that all clients share among their principals: the size of the metadata, the state
// of groups, the number of sessions, and so on. One rule applies to all of them:
//
//	|<------------------------------ size of the limit ------------------------------>|
//	| used by others | the part of a tenant: 75 % of what they leave | rest | reserve |
//
// A tenant is a principal that is neither an administrator nor a node. Those may use all that is left, including the
// reserve, and their state has no owner. Without logins there are no tenants.
//
// The package only counts and decides. The owner of each state is stored beside that state: in the metadata log
// (meta.OwnerRecord), and in the logs of coordinators (coordinator.Owners).
//
//	state grows or shrinks --Ledger.Add--> Usage --Rule.Check--> Refusal --Refusals--> log, metric
//	                           '--message--> the ledgers of the other shards
//
// Start reading with Rule (rule.go). docs/operate/quotas.md lists the limits.
package limit
