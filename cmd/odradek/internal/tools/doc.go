// Package tools has the command line tools of Apache Kafka 4.4.0, with their options, output and
// exit codes. docs/reference/tools.md lists the differences.
//
//	kafka-topics.sh ARGS --Find--> Tool --options.Parse--> call --check--> --run--> output
//	                                                                 '-- error --report--> exit code
//
// The files of a tool begin with its name: kafka-topics is in topics.go and topics_*.go. The first
// has the options and their checks. Messages are those of Kafka, because scripts read them.
// The transcripts in cmd/odradek/testdata/tools are recorded from Kafka's tools.
package tools
