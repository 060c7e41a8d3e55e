// Package kafkatest runs a real broker inside a test process, for tests of any Kafka client.
//
//	broker := kafkatest.Start(t)
//	broker.CreateTopics(3, "orders")
//	client, err := kgo.NewClient(kgo.SeedBrokers(broker.Addr))
//
// It is the production code with its files in memory:
//
//	client --TCP on loopback--> node/host --> node/broker --> node/host/memory
package kafkatest
