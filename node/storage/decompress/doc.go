// Package decompress keeps the work on compressed record batches from making the steps of a shard
// long. See Pacer.
package decompress
