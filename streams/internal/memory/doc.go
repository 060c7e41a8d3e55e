// Package memory implements the interfaces of package core without I/O, for streams.Test and the
// simulation.
//
//	core.Client --> Client --> Cluster: logs and committed offsets
//	core.Disk ----> Disk:      maps
//	core.Host ----> Host:      a given clock, and one call after the other
package memory
