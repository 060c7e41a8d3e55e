// Package dirsync makes the names of directories durable. A sync of a directory covers its entries, but not its own
// name: a power cut can remove a new directory with all that was synced in it.
//
//	MkdirAll("/mnt/disk/kafka/data") --> create kafka and data --> sync /mnt/disk/kafka --> sync /mnt/disk
package dirsync
