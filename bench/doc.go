// Command bench compares the performance of this broker with Apache Kafka. All brokers run on the same machine, and
// the ratio of their medians is the result. It runs in the root of the repository.
//
//	plan --> each measurement --> docs/evaluate/performance.json --> its page, its plot, and a table in README.md
//
// `make bench` is one short round. `make bench-full` updates these files after each measurement, so it can be
// interrupted and resumed. The figures of a measurement are saved with their commit and date, and stay until it is
// repeated. The command in the directory failover measures how long a failed leader blocks a producer.
//
//	go run ./bench [-peer kafka,kafka-fsync] [-rounds 3] [-length 20s] [-summary] [-only NAME] [-json FILE]
//
//	main.go            flags, and which measurements they select
//	plan.go            list of the measurements
//	run.go             takes one after the other, and saves them
//	broker.go          starts the brokers; listeners.go: with TLS and SASL; topic.go: a topic for each round
//	usage.go           CPU time, allocations and memory of a broker; profile.go: its profiles
//
//	turns.go           warms up JVMs, and lets the brokers take turns with one of these workloads:
//	load.go            a run of `odradek bench`, or of the Java client or librdkafka (clients.go);
//	                   load_generator.go runs the program
//	flood.go           the same beside a client under quotas
//	queue.go           share groups on one partition, with and without key order
//
//	separate.go        starts new brokers for a measurement, such as these:
//	restart.go         time from a start to the first acknowledgement
//	segments.go        restart, memory and lookups with many segments
//	tiered.go          uploads to an object store, and reads from it; tiered_store.go: the store
//	compaction.go      speed of the cleaner, and latency during a cleaning; compaction_log.go: its input;
//	                   compaction_offsets.go: time until a new group coordinator is ready
//
//	tenant.go          latency and memory beside the worst tenant that the hostile client has found
//	disk.go            limits of the disk
//	streams.go         the stream library beside Kafka Streams
//
//	report.go          the saved figures, their medians and ratios
//	report_summary.go  the twelve rows with which the page begins; report_plot.go: their plot
//	report_table.go    the table of all figures
//	report_page.go     the Markdown page; report_page_text.go: its text
package main
