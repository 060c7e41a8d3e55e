// Package offsets commits and fetches the offsets of a group, and records that in the history. The workloads with
// groups, transactions and expiry use it.
package offsets
