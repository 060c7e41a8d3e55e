// Package admin has the admin client, which every run has. It takes one random action at a time:
//
//	admin.go        lists offsets and deletes records; deletion.go checks the replicas afterwards
//	side_topics.go  creates, enlarges and deletes topics of its own; recreator.go interferes with that
//	reassign.go     reassigns partitions and elects leaders; throttle.go throttles the copies
//
// After the faults all reassignments must end, and the directories of deleted replicas must be removed (cleanup.go).
package admin
