// Command size measures how the costs of a cluster grow with its partitions, connections, groups and brokers.
//
//	for each load and size:   three new nodes -> create the load -> idle -> one busy partition
//	                          -> kill -9 a node -> start it again -> stop and start another one
//	for each number of brokers:   a simulated cluster -> idle -> kill a broker -> rolling restart
//
//	results --> docs/evaluate/size.json --> docs/evaluate/size.md and its plot
//
// `make bench-size` runs all of it. A run replaces only those results in the JSON file that it has measured.
//
//	go run ./bench/size [-systems odradek,kafka] [-empty 1000,10000] [-written 1000] [-connections 1000]
//	                    [-groups 500] [-brokers 10,30] [-metadata-limit] [-json FILE] [-page FILE.md]
//
//	main.go              flags, and the sequence of the measurements
//	cluster.go           three real nodes, and their CPU time and memory
//	measure.go           the phases of one measurement
//	wait.go              pauses, polls and parallel calls
//	topics.go            creates topics, and waits for their leaders and replicas
//	load_partitions.go   the loads: partitions, load_connections.go, load_groups.go
//	metadata_limit.go    fills the metadata; stand_in.go has the brokers for its replicas
//	simulate.go          counts messages and steps in a simulated cluster
//	report.go            the results; report_page.go and report_plot.go show them
package main
