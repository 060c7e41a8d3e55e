// Package producers keeps what a log knows about its idempotent and transactional producers:
//
//	batch --Check, Update--> State --markers: Collect--> Transactions
//	                           |                              |
//	                    Encode | Decode         EncodeAborted | DecodeAborted
//	                           v                              v
//	              Snapshots: <offset>.snapshot          <base>.txnindex
//
// State has the epoch and the last batches of each producer, and the open transactions. A leader
// uses it to detect duplicates, gaps and fenced producers. State also has the ids of expired producers,
// to distinguish them from new ones. Transactions has the transactions that have ended, and answers
// what a consumer with read_committed may see. Both can be derived from the batches of the log; the
// files, which have Kafka's formats, only save reading them.
//
// The package does not read segments: the log passes each batch to State.Update, in order.
package producers
