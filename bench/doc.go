// Command bench compares the performance of this broker with Apache Kafka. All brokers run on
// the same machine and take turns in each measurement. The ratio of their medians is the
// result.
//
//	plan --> brokers --> report --> docs/evaluate/performance.json --> docs/evaluate/performance.md and its plot
//
// `make bench` is one short round, and `make bench-full` writes these files. The command in the
// directory failover measures how long a failed leader blocks a producer.
//
//	go run ./bench [-peer kafka,kafka-fsync] [-rounds 5] [-length 4s] [-json FILE] [-page FILE.md]
//	go run ./bench -broker HOST:PORT      measures only an external broker
//
//	main.go            flags
//	run.go             sequence of the measurements: a single broker, then a cluster of three
//	broker.go          starts the brokers: bin/odradek, or Apache Kafka from its jars
//	plan.go            list of the measurements, each a run of `odradek bench`
//	measure.go         runs one measurement
//	flood.go           a client under quotas that disturbs a measurement
//	listeners.go       the listeners for the measurements with TLS and SASL
//	cost.go            resources used per request: CPU, system calls, allocations
//	profile.go         CPU and allocation profiles
//	disk.go            limits of the disk
//	baseline.go        a minimal server as an upper bound for durable writes
//	memory.go          resident memory, and memory per idle partition
//	steps.go           longest step of a node for each type of request
//	restart.go         time from a start to the first acknowledgement
//	growth.go          cost per record in large logs
//	separate.go        runs the measurements that need brokers of their own: the next five
//	tenant.go          latency and memory beside the worst tenant that the hostile client has found
//	queue.go           share groups on one partition, with and without key order
//	tiered.go          uploads to an object store, and reads from it; tiered_store.go: the store
//	segments.go        restart, memory and lookups with many segments
//	compaction.go      speed of the cleaner, and latency during a cleaning; compaction_log.go: its input;
//	                   compaction_offsets.go: time until a new group coordinator is ready
//	report_table.go    medians and ratios
//	report_page.go     Markdown page, with the plot of report_plot.go
package main
