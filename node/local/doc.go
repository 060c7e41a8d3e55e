// Package local describes the local node to the parts of its machine 0: the log directories, the
// metadata log, the active controller, the registration.
//
//	starting --SetStarted--> started --BeginShutdown--> shutting down --Stop--> stopped
//
// A node can be shut down or stopped in every phase. Node has only what all parts need. It refers
// to none of them, so no part can reach another one through it.
package local
