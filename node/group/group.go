package group

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// group is implemented by classicGroup, consumerGroup and shareGroup. The type of a group follows from
// its records: GroupMetadata creates a classic group, ConsumerGroupMetadata a consumer
// group. Errors are Kafka's; nil means no error.
type group interface {
	groupType() string        // as in ListGroups: "classic", "consumer" or "share"
	protocolTypeName() string // "consumer", or what the members of a classic group say; "" if it never had any
	stateName() string        // Kafka's name, such as "PreparingRebalance"
	memberCount() int

	// The requests of the classic protocol. Consumer groups answer them too, for members
	// that have not been upgraded yet.
	join(from requester, req *kmsg.JoinGroupRequest)
	sync(from requester, req *kmsg.SyncGroupRequest)
	heartbeat(from requester, req *kmsg.HeartbeatRequest)
	// leave removes members and returns one error for each.
	leave(members []kmsg.LeaveGroupRequestMember) []*kerr.Error

	// validateCommit returns an error if the committer may not commit offsets. Otherwise
	// the returned check, if it is not nil, decides for each partition.
	validateCommit(by committer) (check partitionCheck, err *kerr.Error)
	// afterCommit is called when offsets were committed.
	afterCommit(by committer)
	// validateFetch returns an error if the member may not fetch offsets in this epoch.
	validateFetch(member *string, epoch int32) *kerr.Error
	// isSubscribedTo reports whether a member consumes the topic: its offsets do not expire.
	isSubscribedTo(topic string) bool
	// canDeleteOffsets returns an error if offsets of the group cannot be deleted.
	canDeleteOffsets() *kerr.Error
	// validateDelete returns an error if DeleteGroups is not allowed.
	validateDelete() *kerr.Error
	// offsetExpiryStart returns the time, in ms, from which offsets.retention.minutes are
	// counted for an offset; expires is false if the offset does not expire now.
	offsetExpiryStart(o committedOffset) (since int64, expires bool)
	// isAutoDeletable reports whether the group is deleted with its last offset.
	isAutoDeletable() bool
	// tombstones returns the tombstones of all records of the group, without its offsets.
	tombstones() []Record

	// onLoaded starts the timers of the members after the log is loaded.
	onLoaded()
	// cancelTimers is called when the group is deleted or replaced.
	cancelTimers()
}

// requester is the client whose request is processed: the token of its response, and its
// name and address.
type requester struct {
	token  Token
	client Caller
}

// String returns the client as log lines show it.
func (r requester) String() string {
	return fmt.Sprintf("%s, client id %.100q", strings.TrimPrefix(r.client.Host, "/"), r.client.ClientID)
}

// committer is the sender of an OffsetCommit or TxnOffsetCommit. The generation is that of a
// classic group, or the epoch of a consumer group's member. A client that commits without being
// a member sends -1 and no member id.
type committer struct {
	memberID        string
	instanceID      *string
	generation      int32
	version         int16 // of the OffsetCommit; for a TxnOffsetCommit the one with the same errors
	isTransactional bool
}

// isAnonymous reports whether the committer does not say that it is a member.
func (by *committer) isAnonymous() bool {
	return by.generation < 0 && by.memberID == "" && by.instanceID == nil
}

// partitionCheck returns an error if the committer may not commit an offset of the
// partition.
type partitionCheck func(topic env.UUID, partition int32) *kerr.Error

// groupIDs returns the ids of all groups, sorted.
func (c *Coordinator) groupIDs() []string { return slices.Sorted(maps.Keys(c.groups)) }
