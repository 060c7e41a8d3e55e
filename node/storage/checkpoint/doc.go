// Package checkpoint has the recovery point of a log, which each checkpoint advances, and its file.
//
//	start ........ Point.Offset ........ end
//	  synced, indexed | read again at the next start
package checkpoint
