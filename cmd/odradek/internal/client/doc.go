// Package client creates franz-go clients from the properties of Kafka's Java clients.
//
//	file --ReadProperties--> Config --DialAdmin-----> Admin: requests to brokers or controllers
//	                                --NewProducer---> Producer
//	                                --NewConsumer---> Consumer
//
// Like the Java client, and unlike package cluster, it waits for a broker that is not running yet.
// Start scripts rely on that. Errors of the protocol are returned as *java.Exception.
package client
