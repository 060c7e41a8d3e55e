// Package kafka has the parts of Kafka's protocol that several workloads use: it builds requests and batches, reads
// responses, and classifies error codes. It sends nothing, and has no state of a run.
package kafka
