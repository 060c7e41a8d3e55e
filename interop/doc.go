// Package interop tests the real binary from outside: with unmodified Kafka clients and tools,
// with killed, suspended and disconnected processes, damaged files, and a full disk.
//
//	go test -tags interop ./interop       (or: make interop)
//
//	server_test.go            builds the binary, and starts, stops and kills a broker
//	cluster_test.go           the same for several nodes; cluster_load_test.go: the load, by package torture
//	program_test.go           runs other programs in the background
//	requirements_test.go      programs that a test needs; it is skipped if they are missing
//
//	clients_test.go           every client with every codec: 100,000 records there and back
//	records_test.go           the records sent, and whether exactly these were read
//	groups_test.go            consumer groups of all clients during failures; group_members_test.go
//	queue_test.go             share groups of all clients during kills; queue_workers_test.go
//	queue_clients_test.go     franz-go's own tests of share groups, and the programs of docs/develop/queues.md
//	copy_test.go              groups copy a topic in transactions during failures; copy_members_test.go
//	transactions_test.go      timeouts, restarts, damaged indexes and exhausted epochs of transactions
//	                          transactions_resume_test.go: a commit by another process, as in Flink;
//	                          transactions_failover_test.go: long logs (-past-transactions 10000000)
//	streams_test.go           Kafka Streams with exactly_once_v2 through restarts
//	connect_test.go           a Kafka Connect worker copies a file; connect_worker_test.go starts it
//	compaction_gaps_test.go   every client reads across empty batches; compaction_gaps_log_test.go
//	compaction_tools_test.go  Kafka's tools, Connect and Streams with cleaned topics
//	tools_test.go             Kafka's admin and console tools; cluster_tools_test.go: with a cluster
//	acls_test.go              kafka-acls, and MirrorMaker 2 with ACL sync
//	security_clients_test.go  every client with every mechanism, kafka-configs, Connect; security_test.go
//	security_cluster_test.go  TLS and SASL between nodes, and their rolling introduction under load
//	security_attack_test.go   thousands of unfinished handshakes
//	dump_test.go              Kafka's dump tool reads log and metadata files; dump_offsets_test.go
//
//	kill9_test.go             SIGKILL under load, with a check of the history
//	chaos_test.go             SIGKILL and SIGSTOP in a cluster (ODRADEK_CHAOS=10m)
//	network_faults_test.go    disconnected nodes, in network namespaces
//	last_replica_test.go      permanent loss of N-1 of N replicas
//	damage_test.go            damaged files under load (ODRADEK_DAMAGE_ROUNDS=50); damage_files_test.go,
//	                          damage_quorum_test.go: which files, and how voters recover
//	attack_test.go            clients that try to keep others from being served; attack_arrays_test.go:
//	                          every API with large arrays
//	compaction_faults_test.go compaction with kills, damaged files, absent replicas and a full disk;
//	                          compaction_table_test.go: the load, and the values that must remain
//	disk_full_test.go         a full disk
//	tiered_storage_test.go    kills of brokers and of SeaweedFS (weed on PATH), and a restore from it
//	dynamic_quorum_test.go    voters are added and removed
//	scaling_test.go           a fourth node replaces the first under load
//	voter_restored_test.go    an older copy of a voter's directory; voter_wiped_test.go: an empty one
//	upgrade_test.go           upgrade, rollback, finalization; upgrade_binaries_test.go builds the next level
//	adopt_test.go             Kafka and Odradek take turns on the same files, while Java clients run
//	sync_order_test.go        traces system calls: no response before the fsync;
//	                          sync_order_trace_test.go parses the trace
//
//	browser                   the report page in Chromium
//	java, python, kafkajs     small client programs
//
// A client program reads its records from the test, and prints those that it has consumed:
//
//	produce ADDR TOPIC CODEC   stdin:  key TAB value
//	consume ADDR TOPIC         stdout: partition TAB offset TAB key TAB value
//	follow ADDR TOPIC OFFSET FETCH_BYTES ISOLATION
//	                           stdout: partition TAB offset, until it is killed
//
// Installed clients are cached in .cache/interop.
package interop
