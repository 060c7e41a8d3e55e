// Package delivery delivers records to the members of share groups (KIP-932): it serves ShareFetch and
// ShareAcknowledge. Each shard has Sessions and Partitions, which exchange only messages:
//
//	connection --Request--> Sessions ----acknowledge, then acquire----> Partitions
//	                        shard of the member <--wake up------------- shard of the partition
//	                                                                     |  one leader for each group
//	                                       log --batches--> cache --> share.Partition --> share coordinator
//	                                                                     '--> dead-letter topic
//
// A call (call.go) first applies the acknowledgements of its request, and waits until they are durable. Then it visits
// the partitions of its session one after the other, so that they share its limits. If it finds nothing, it waits in
// the queue of each of them. A partition that has records wakes one call at a time.
//
// A visit (visit.go) replaces a batch by an excerpt if it has acquired only a small part of it (trim.go).
//
// A leader (leader.go) runs the state machine of package share for one group, one partition and one leader epoch. It
// exists while sessions use it, or it has something to write.
package delivery
