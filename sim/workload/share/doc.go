// Package share has a share group that works through a topic of its own, the queue:
//
//	queueWriter --> queue --> shareMember --> history <-- at the end: the records that were never removed,
//	                  '--> dead letters -------------------^          and the dead letters (check.go)
//
// A shareAdmin alters and deletes the offsets of a second group on the same topic. After the faults, another
// group checks that a held key and a backoff delay no more than they must (held_key.go).
package share
