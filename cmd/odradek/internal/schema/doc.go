// Package schema shows the records of Kafka's internal topics as JSON, with the names that Kafka's tools print.
//
//	layouts.txt --parseLayouts--> layout --.
//	                                       +--decoder--> Message
//	key or value of a record --------------'
//
// The decoders of the node keep only what it needs. This one shows each field as it is stored, also
// in the files of Kafka.
package schema
