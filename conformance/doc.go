// Package conformance compares a broker with Apache Kafka. Its scripts, text files in testdata, contain
// requests and the responses of a real Kafka 4.4.0.
//
//	testdata/*/*.txt --> Load --> Script --> Record --> Kafka      stores Kafka's responses in the script
//	                                     --> Play ----> Odradek    returns the differences
//
// StartKafka and StartNodes start the Kafka to record from; the command record does all of this. Start
// reading with Script (script.go) and Play (play.go).
//
// A script is read line by line:
//
//	# a comment
//	@config auto.create.topics.enable=false   the broker needs this property
//	@fresh                                    the broker must not have run another script
//	@nodes 3                                  the script needs a cluster
//	@conn b                                   use connection b from here on
//	@conn b from 127.0.0.2                    a connection from another address, for ACLs
//	@conn b from 127.0.0.2 to controller      the same, to the listener of the controller
//	@until Topics[0].ErrorCode = NONE         repeat the next request until this holds;
//	                                          several conditions must hold together
//	@repeat 100                               send the next request 100 times; only the last
//	                                          response follows
//	@later join-b                             send the next request, but do not read its
//	                                          response yet
//	@await join-b                             read that response; it follows this line
//	@sleep 3s                                 wait for work whose end no request shows
//	@log orders                               read partition 0 of a topic; its records follow this line
//	@at 2                                     use node 2 of the cluster from here on
//	@stop 2                                   shut node 2 down; @kill 2 ends it like a crash
//	@start 2                                  start it again
//	> CreateTopics v7 {"Topics": [{"Topic": "a"}]}
//	  (a line that begins with two spaces continues the request)
//	> key 999 v0 00ff                         any API key, and a body in hexadecimal
//	> raw 0003000000000001                    a complete frame in hexadecimal
//	< {"Topics": [...]}                       the response, on one or more lines
//	< nothing                                 Kafka sends no response (acks=0)
//	< closed                                  the broker closed the connection
//	< hex 0003...                             the body of the response to key and raw
//	! the reason for a difference             Odradek responds differently on purpose,
//	<o {"Topics": [...]}                      and this is its response
//	@save id = Topics[0].TopicID              store a value of the last response;
//	                                          later requests can use it as "$id"
//
// Requests and fields have the names of kmsg. A response contains exactly the fields of its version.
// Error codes appear by name, bytes as text (or "hex:..."), and records in the syntax of batchSpec.
// Values that may differ between two runs are replaced by placeholders such as <host>, and arrays
// without a meaningful order are sorted; response_normalize.go and response_order.go list both.
//
// testdata/notyet.txt lists the scripts that Odradek does not pass yet, with reasons. A script that
// passes must be removed from that list.
package conformance
