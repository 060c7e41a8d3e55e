// Command txntraces checks with TLC whether the transactions in runs of the simulator are behaviours of
// tla/Transactions.tla:
//
//	requests of clients ---------------------+--> a trace for each producer id --> TLC, with
//	batches, in the order of their commits --+                                     TransactionTraces.tla
//	             (record.go)                            (trace.go)                 (tlc.go)
//
// Clients use transaction.version 2, in which the epoch of a batch identifies its transaction.
package main
