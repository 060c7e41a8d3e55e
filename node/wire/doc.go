// Package wire decodes Kafka's requests from bytes, and encodes the responses.
//
//	bytes --Splitter--> frame --ParseRequest-----------> Request{Header, Body kmsg.Request}
//	                          `-ParseControllerRequest-'
//	kmsg.Response --AppendResponse--> bytes        (with size prefix and response header)
//	Fetch response without records --AppendFetch--> []Part   (bytes, and places for the records)
//
// The table of APIs (api.go, with rows in api_*.go) says for each API which versions are served, on
// which listener, which node handles it, how its response carries an error, and which permissions it
// needs (access.go).
//
// The package is pure: it has no clock, socket or file. Memory for input from outside is bounded. The
// Splitter allocates as bytes arrive. ParseRequest checks every array length of a frame against a
// budget before kmsg decodes it, since a hostile frame can decode to eighty times its size. It also limits
// the length of strings and the number of items (budget.go), and repeats of an item (repeats.go).
//
// Nodes of Odradek have requests of their own for one another (peer*.go). They are framed like Kafka's
// and encoded by hand.
package wire
