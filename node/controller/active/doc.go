// Package active is the active controller: it decides every change of the metadata while this node
// leads the metadata quorum.
//
//	request -- Handle --.                                 .--> records --> metadata log
//	                    +--> queue --> meta.Controller ---'                     | committed
//	periodic checks ----'      ^                                                v
//	                           '------ next change <-- response <-- replayed by all shards
//
// The decisions themselves are in package meta. Changes of the voters (voters.go) go to the quorum
// directly. Each committed change is logged with its cause (changes.go, change_log.go).
//
// Start reading with Controller (controller.go) and queue (queue.go).
package active
