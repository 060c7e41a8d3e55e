// Package streams is a library for stream processing on Odradek or Apache Kafka: typed streams and
// tables, windows, joins, recoverable state, and exactly-once processing. docs/develop/streams.md in the
// repository is the guide.
//
//	Topic --App.Stream--> Stream --Fold, ToTable--> Table --Changes--> Stream --To--> Topic
//	                        |                         '--GroupBy--Fold--> Table
//	                        '--Window, Sessions--Fold--> WindowTable --Final, Changes--> Stream
//
// Build an [App], then call [App.Run] in as many processes as you need, or [Test] in a test.
//
// If each input partition is in order within the grace period, final window results and join results
// depend only on the input. [App.IdleTimeout] describes the exception.
//
// Functions are never called concurrently for one partition, except by [Stream.MapConcurrent].
// They are called concurrently for different partitions, and again for the same record after a
// failure. They must not change their arguments, except the aggregate of a fold.
//
// This package has the operators. Package internal/core runs them.
package streams
