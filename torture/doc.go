// Package torture tests a running cluster that speaks Kafka's protocol. It is the command "odradek torture", which
// docs/evaluate/torture.md describes, and the load of the fault tests in package interop.
//
//	Start ------> AwaitRecovery ------> Follow ----------> Finish ------------> Close
//	topics,       each workload         a plan of faults,  heal, stop, read     delete topics
//	clients       has succeeded         by a Nemesis       everything, judge    and groups
//	   |                                   |                  ^
//	   '---> operations ---> History <--- annotations         '--- package checker, Porcupine
//
// Run does all of it. Each workload has a topic of its own:
//
//	log           idempotent producers (producer.go), and a reader of each partition (reader.go)
//	classic       a producer, and members of a group (group.go) that use JoinGroup (group_classic.go)
//	consumer      the same with ConsumerGroupHeartbeat of KIP-848 (group_consumer.go)
//	transactions  producers that commit and abort records and offsets (transactions.go), and readers
//	compaction    producers that overwrite and delete keys (compaction.go), and readers
//	share         producers that commit and abort, and members of a share group (share.go, share_member.go)
//	key-order     the same members, with key order, backoff and dead letters; only Odradek has these
//
// The checker knows a record by its value. Its other fields are compared in record.go. A proxy that breaks each
// promise of the guide tests all these checks (proxy_test.go).
//
// Producers are franz-go's own. Readers and members send single requests through franz-go, without retries: the
// checker needs the outcome of each request, and a consumer would hide a loss by resetting its position.
package torture
