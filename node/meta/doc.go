// Package meta has the cluster's metadata and the decisions of the active controller:
// topics, partitions, brokers, configs, features and producer ids.
//
//	request --> Controller.CreateTopics ... --> records + response
//	                 | reads                       |
//	                 v                             v  appended to __cluster_metadata-0, committed
//	               Image <------ Replay ------- records ----> Image of every other shard and node
//
// Only Image.Replay changes an image. A decision reads the image and returns the records
// that make its response true. The response is sent when the records are committed and
// replayed. Records have Kafka's formats, so that Kafka's tools can read the log.
//
// A decision that writes several records is made on a draft, in which each record sees the
// changes of those before it. To change a partition, a decision sets the intended
// partitionState; draft.changePartition derives the rest and writes the record:
//
//	registration, heartbeat, expired session,       AlterPartition, reassignment,
//	shutdown, unregistration, offline directory     requested election, Balance
//	         | which replicas are available?                 |
//	         v                                               v
//	   updatePartitionsOf ------------> partitionState: ISR, replicas, ...
//	                                     |
//	                                     v
//	              reassignment complete? -> ELR -> leader -> PartitionChangeRecord
//
// The Controller has one method for each API. What they share is in parts that do not know it:
// nodeSettings, configChanger, replicaAssigner, brokerSessions, mutationLimiter and partitionLimiter.
//
// All decisions keep one invariant: every member of ISR and ELR (KIP-966) has all
// committed records. A replica is removed from both only while enough others remain to
// commit records, or if its storage may be lost.
//
// # Terms
//
//   - Available: a replica whose broker is active, and whose log directory is online as
//     far as it is known.
//   - Storage mark: an id in the manifests of a broker's log directories, by which a
//     directory that was restored from an old copy is recognized.
//   - Untrusted directory: a log directory that may lack acknowledged records, after an
//     unclean shutdown or because it was restored from an old copy.
//
// # Where to start reading
//
// image.go has the types Image, Topic, Partition and Broker, and record.go the records.
// controller.go has the Controller; each of its decisions is in the file of its subject
// (topic_create.go, partition_alter.go, broker_heartbeat.go). How a leader is elected is
// in partition_change.go and leader_election.go.
package meta
