// Package fusedisk is a file system in memory that knows which data and names are durable. Any program runs on it
// unmodified. It records operations, fails or blocks chosen ones, flips bits and cuts the power.
//
//	process --system calls--> kernel --FUSE--> Disk --Op--> State --Cut--> State after a power cut --Save--> directory
//	                                            |  `--> Log
//	                                          Faults
//
// A State promises only what POSIX does, which is less than any real file system does:
//
//   - A sync of a file makes its data and size durable, but not its name.
//   - A sync of a directory makes its entries durable, but not its own name, nor the data of its files.
//   - Of the other changes of names, any may be lost. Those of one name persist in order, and a rename is atomic.
//   - Each sector of a file, and its size, may be from any moment since the last sync. An append may end at any byte.
//   - After a failed sync the data can be read, but no later sync makes it durable.
//
// Mount needs Linux, root and /dev/fuse; State works everywhere. All data stays in memory, also that of removed files,
// until the next power cut. Do not start a process whose working directory or program is on a Disk of the starting
// process: Go cannot serve the file system while it forks.
package fusedisk
