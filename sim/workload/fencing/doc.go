// Package fencing has producers that send one request at a time, and know the response that each must get. Many of
// their requests break the rules: they repeat or skip sequence numbers, use old epochs, or are invalid. One is
// idempotent (idempotent.go). If the run has transactions, there is another one for each of the two protocols
// (txn.go), and one whose batches race with their markers (txn_races.go). Their records are not in the history.
package fencing
