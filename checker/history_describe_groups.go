package checker

import (
	"fmt"
	"strings"
)

// memberRequestText describes the request of a group operation.
func memberRequestText(op *Op) string {
	text := requestNames[op.Kind]
	switch op.Kind {
	case OffsetCommitOp:
		text += fmt.Sprintf(" %s at %d", op.TP, op.Offset) + textIf(op.Metadata != "", " "+op.Metadata)
	case OffsetFetchOp, OffsetDeleteOp:
		text += " " + op.TP.String()
	case RevokeOp:
		text += textIf(len(op.Owned) == 0, " all") + textIf(len(op.Owned) > 0, ownedText(op.Owned))
	}
	return text + membershipText(op)
}

func membershipText(op *Op) string {
	if op.Membership.Group == "" {
		return ""
	}
	text := ", group " + op.Membership.Group
	if op.Membership.MemberID != "" {
		text += " member " + op.Membership.MemberID +
			textIf(op.Membership.InstanceID != "", " ("+op.Membership.InstanceID+")")
	}
	if op.Membership.Generation >= 0 && op.Kind != AssignOp {
		text += fmt.Sprintf(" generation %d", op.Membership.Generation)
	}
	return text
}

func ownedText(owned []TP) string {
	if len(owned) == 0 {
		return " nothing"
	}
	var b strings.Builder
	for _, tp := range owned {
		b.WriteString(" " + tp.String())
	}
	return b.String()
}

// String returns the partition in Kafka's notation: topic-0.
func (tp TP) String() string { return fmt.Sprintf("%s-%d", tp.Topic, tp.Partition) }
