// Package frames exchanges the frames of Kafka's protocol over a blocking connection, for programs and tests that use
// no client library.
//
//	request --RoundTrip--> size, header, body --> connection --> Read --> ParseResponse --> response
//
// A node reads its connections without blocking, with wire.Splitter. It uses this package only during a login.
package frames
