// Package faults describes faults of a cluster as values: which fault, where and when. A Plan
// is a list of faults for the simulator (package sim). Draw draws one at random:
//
//	Budget --Draw--> Plan --String--> text, printed with every failure --Parse--> the same Plan
//
// The methods in plan_simplify.go make a plan smaller, in search of the shortest one with
// which a run still fails.
//
// The text has one fault per line, or several on a line with semicolons between them. Empty
// lines and lines that begin with # are ignored. Examples of all kinds:
//
//	at 1.25s node 0 power-cut 300ms       loses unsynced data; the node is down for 300 ms
//	at op 37 node 0 crash 20ms            at the 37th disk operation; the page cache survives
//	at op 12 node 0 eio-sync              the first sync from the 12th operation on fails
//	at 1s on rename:index node 0 eio      the first renaming of an index from 1 s on fails
//	at 1s on roll node 0 no-space         the disk is full for one operation
//	at 1s on sync:log node 0 eio-late 9ms  the operation hangs before it fails
//	from 2s to 3s node 0 disk-full
//	from 2s to 3s node 0 dir-full 1       only the second log directory
//	from 2s to 3s node 0 dir-fail 1       all operations in it fail
//	from 2s to 3s node 0 dir-hang 1       operations in it do not return
//	from 2s to 3s node 0 space-limit 900  the files can grow by 900 bytes
//	from 2s to 3s node 0 file-limit 2     two more files can be open
//	from 2s to 3s node 0 disk-slow 10ms   added to each disk operation
//	at 1s conn 3 reset                    the fourth connection that was dialed
//	at 4s node 0 flip 8191                inverts the stored bit with this number, modulo their count
//	at 4s node 0 flip-index 77            the same, only in offset indexes
//	at 4s node 0 flip-record 77           the same, only in records of partitions
//	at 5s node 1 wipe 300ms               restarts with an empty disk after 300 ms
//	at 4s node 1 damage delete segment 77           the file with this number, modulo their count
//	at 4s node 1 crash-damage 1s empty journal 0    while the node is down for 1 s
//	at 4s node 1 stop-damage 1s restore log-dir 0 2s    from a copy made at 2 s
//	from 1s to 2s node 1 pause            like SIGSTOP and SIGCONT
//	from 1s to 9s node 1 drift -20ms      the monotonic clock loses 20 ms per second
//	from 1s to 2s net partition 0,1|2     nodes 0 and 1 cannot reach node 2, nor it them
//	from 1s to 2s link 0>2 block          nothing gets from node 0 to node 2
//	from 1s to 2s link 2>clients delay-link 90ms  added to each piece of data
//	from 1s to 2s link 0>1 clog-link 5ms  one piece every 5 ms on each connection
//	from 1s to 2s node 2 lag 20ms         gets records from its leaders later; also lag-metadata
//	at 1s node 0 fence 50ms               as if its session had expired, for 50 ms
//	at 1s on ack:EndTxn node any power-cut 1s    the node that first acknowledges an EndTxn from 1 s on
//	at 1s on ack:Produce node all power-cut 1s   all nodes, when any has acknowledged a Produce
//	from 1s to 2s on sync:log node 0 stall leaders    the sync takes 1 s, while the node is fenced
//
// A fault that has a trigger and an end begins at the trigger, and lasts as long as its times say.
// sim/world/fault_triggers.go lists the triggers, and type Change what can happen during a stall.
//
// Data on a blocked connection stalls. After the block it is delivered, or the connection is
// reset.
//
// These kinds are only for tests of applications (package kafkatest). The name * stands for all
// topics, groups or transactional ids:
//
//	at 1s topic orders:0 move-leader      without ":0", in each partition of the topic
//	at 1s group billing move-coordinator
//	at 1s txn billing-1 move-txn-coordinator
//	at 1s group * rebalance               the members are removed, and have to join again
//	at 1s api Produce fail NOT_ENOUGH_REPLICAS  the next such request is not carried out
//	at 1s api OffsetCommit drop-response  it is carried out, and its connection is reset
//	from 1s to 2s api Produce delay 300ms     each such request reaches its node later
//	at 1s group * add-member              another member joins, is assigned partitions, and leaves
//	at 1s txn * abort                     open transactions are aborted, and their producers fenced
//	at 1s on ack:OffsetCommit app kill    the application is killed, and starts again
//
// There the triggers are request:API, ack:API and rebalance; see docs/develop/kafkatest.md.
package faults
