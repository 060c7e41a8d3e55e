// Package ports reserves TCP ports of 127.0.0.1 for servers that start later, or that restart.
//
// A port that is found by listening on port 0 is ephemeral: once the listener is closed, the kernel may give it to any
// outgoing connection. The ports of this package are below the default ephemeral ranges of Linux, macOS and Windows.
//
// A process reserves a TCP port by binding the UDP port with the same number. That excludes all other users of this
// package, leaves the TCP port free, and ends with the process. It costs one file descriptor for each port.
package ports
