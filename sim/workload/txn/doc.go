// Package txn has transactional producers of both versions of the protocol (producer.go), and consumers that read what
// they write. The producers also crash, stall and delay requests (faults.go). A Processor is the producer of a group
// member, which commits its offsets in transactions.
//
// At the end the markers in the logs are compared with the outcomes that the clients know (txn.go).
package txn
