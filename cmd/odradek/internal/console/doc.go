// Package console reads and prints records and cluster state in the formats of Kafka's
// command line tools:
//
//	lines --LineReader--> *kgo.Record --ProduceAll--> cluster
//	cluster --PartitionConsumer, GroupConsumer--> *kgo.Record --TextPrinter, JSONPrinter--> lines
//	values of package admin --describe_*.go--> lines and tables
//
// The text formats are those of kafka-console-producer, kafka-console-consumer, kafka-topics,
// kafka-consumer-groups and kafka-transactions; the JSON format is kcat's.
package console
