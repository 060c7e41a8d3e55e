// Package host runs the machines of a node in production. It is the only package that uses TCP, files,
// the clock and goroutines. All other code runs in machines (env.Machine): they get events and return
// effects, which this package carries out. The simulator (package sim) does the same without an
// operating system.
//
//	           reader (1 per connection)              writer (while there is something to send)
//	socket --> wire.Splitter --> gate --Request--+         ^ writev, sendfile
//	                                             v         |
//	 timer --Wake-->  mailbox --batch--> runner: Machine.Step ... Drained --effects--+
//	                    ^                                                            |
//	                    +--DiskDone-- workers <-- opQueues (one per open file) <-----+
//
// The main types:
//
//   - host is the node (run.go). Run is the entry point.
//   - runner is the goroutine of one machine (runner.go). It never waits for a socket or a disk.
//   - conn is a connection with its reader and its writer (the files conn_*.go). They also carry out TLS
//     and SASL (conn_authenticate.go, conn_login.go), with the settings of package security.
//   - disk carries out the disk operations of one machine (the files disk*.go).
//   - logDir is a log directory, with workers and open files of its own (log_dirs.go).
//   - ObjectStore carries out operations on the object store (store.go). See package objectstore.
//   - Monitor gets health and metrics from the machines (monitor.go, metrics.go), for package endpoint.
//   - FileSystem is the layer below: osFileSystem in production, and a fileCache on top of it that
//     limits the number of open files.
//
// Locks are per connection, per mailbox and per machine's disk. The only lock that all connections
// share is taken when one is opened or closed.
package host
