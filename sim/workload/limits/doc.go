// Package limits fills a topic prefix that has limits for its partitions and its stored bytes. The size of the prefix
// is not known exactly while there are faults, so the checks use two bounds:
//
//	acknowledged bytes, times the replicas  <=  stored bytes  <=  bytes not refused, times the brokers
//
// A refusal is wrong while the upper bound is below the limit. When the cluster is stable, the lower bound is raised to
// the limit through one partition. Then both partitions must refuse records, and take tombstones. After the topic or
// its records are deleted, there must be room again. A refused record is never stored, and the prefix never has too
// many partitions.
//
// In the same runs a tenant adds groups, transactional ids, producers and configs until it has its part of the shared
// limits (tenant.go, tenant_kinds.go). It must not be refused earlier. After the faults each broker must charge it for
// exactly the state that the broker lists, and for nothing after that is deleted.
package limits
