// Package transactions inspects and aborts transactions (KIP-664), for "odradek transaction" and
// kafka-transactions. Results are tables, whose first row has the titles.
//
//	coordinators --List, Describe--> table
//	partitions ----Producers--> ProducerTable
//	                        |-> FindHanging: open, but unknown to the coordinator
//	                        '-> StartedAt --> Abort
package transactions
