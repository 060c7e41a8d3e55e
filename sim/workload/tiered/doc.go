// Package tiered gives the object store its faults, and switches a topic between tiered and local storage. At the end
// all records must be uploaded, and must leave disks and store when their retention ends. restore.go compares a
// restored cluster with the destroyed one.
package tiered
