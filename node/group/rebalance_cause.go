package group

import "fmt"

// cause says why a group rebalances.
type cause struct {
	text    string   // follows the name of the first member, if there are any
	members []string // their ids
}

// Texts of causes that occur in several places.
const (
	hasJoined         = "has joined"
	hasLeft           = "has left"
	missedHeartbeat   = "sent no heartbeat within its session timeout"
	topicsHaveChanged = "its topics or their partitions have changed"
	downgraded        = "only members of the classic protocol are left"
)

// because returns a cause.
func because(text string, members ...string) cause { return cause{text, members} }

func (c cause) String() string {
	switch len(c.members) {
	case 0:
		return c.text
	case 1:
		return fmt.Sprintf("member %.250q %s", c.members[0], c.text)
	}
	return fmt.Sprintf("member %.250q %s, like %d more", c.members[0], c.text, len(c.members)-1)
}

// withClientReason adds the reason that a client has given, if any (KIP-800).
func withClientReason(text string, reason *string) string {
	if reason == nil || *reason == "" {
		return text
	}
	return fmt.Sprintf("%s (%.255q)", text, *reason)
}

// logNewEpoch logs that the group epoch has just increased.
func (g *consumerGroup) logNewEpoch(reason cause) {
	g.c.out.logNewEpoch(g.id, g.metadata.epoch, len(g.members), reason)
}

func (o *Outcome) logNewEpoch(group string, epoch int32, members int, reason cause) {
	o.logf(group, "rebalance to epoch %d, members: %d. Cause: %v", epoch, members, reason)
}
