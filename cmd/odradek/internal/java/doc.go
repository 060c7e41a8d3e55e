// Package java reproduces those properties of Java that show in the input and output of Kafka's tools.
//
//	error code --Error------> org.apache.kafka.common.errors.TopicExistsException: ...
//	keys ------HashOrder----> the order in which a HashMap lists them
//	numbers, ids, times <---> their text forms
package java
