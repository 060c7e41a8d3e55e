// Package clients tests package kafkatest with sarama and kafka-go. It is a module of its own, so that users of
// kafkatest do not depend on these libraries. Its tests take real time, and `make kafkatest-clients` runs them.
//
//	topic orders --group billing--> Sarama or KafkaGo --> topic invoices
//
// The two applications are also examples of how to lose no record with these clients.
package clients
