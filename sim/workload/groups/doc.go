// Package groups has consumer groups of both protocols, whose members read the shared topics and commit their offsets
// (member.go). Members also crash, stall and commit too late (member_faults.go), or commit in transactions
// (member_transactions.go). Other clients commit offsets without being members (offset_client.go).
//
// The history has all of these operations. At the end each group must have read and committed every record.
package groups
