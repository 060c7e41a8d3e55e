// Package lookups has two clients that only read. One looks up offsets (offsets.go), the other fetches from any
// replica (fetch.go). Their responses are compared with the committed batches that all consumers have read, most of
// them at the end of the run.
package lookups
