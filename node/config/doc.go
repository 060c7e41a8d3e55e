// Package config contains the configuration of brokers, topics, groups and client metrics
// subscriptions: all keys of Kafka 4.4 with their types, defaults and checks, and typed settings for the
// rest of the node.
//
//	server.properties --Parse--> []Setting --Load--> *Broker (settings of a node), warnings
//	                                                    |
//	             dynamic configs of the metadata --WithDynamic--> *Broker --Topic(overrides)--> Topic
//	                                                    |
//	                                                    +--DescribeBroker, DescribeTopic, ...--> []Entry
//
// The value of a broker's key comes from the first of these sources that has it (KIP-226):
//
//	dynamic, this broker > dynamic, all brokers > server.properties > default
//
// Within each source the synonyms of a key are tried in order, for instance log.retention.ms,
// log.retention.minutes and log.retention.hours. The configuration of a topic overrides that of the
// broker.
//
// The keys are in the tables keys_*.go. Their Traits tell which of them have an effect in Odradek
// (Supported) and which can be changed while the node runs; ignored.go reports the others. Other
// packages read a setting as a field of Broker or Topic, or with a typed key (typed_keys.go), never by its
// name. Start reading with Key (key.go) and Broker (broker.go).
//
// All functions are pure, and values are not modified after they were returned, so they can be shared.
package config
