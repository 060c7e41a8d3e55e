// Package logdir has what the controller and the replicas of a node share about log directories: what
// was found in them at the start, and which one a partition uses.
//
// Start reading with Startup (startup.go).
package logdir
