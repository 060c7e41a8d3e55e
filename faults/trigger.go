package faults

import "strconv"

// A fault with a trigger may have one of these in place of the index of a node.
const (
	AnyNode  = -2 // the node that has the event first
	AllNodes = -3 // all nodes, when any of them has the event
)

// Change is what happens in the cluster while an operation is stalled.
type Change uint8

// The changes during a Stall.
const (
	NoChange         Change = iota
	ChangeLeaders           // the broker is fenced for a moment: its partitions and coordinators get new leader epochs
	ChangeTopic             // a topic is deleted and created again
	ChangeController        // the node is cut off from the others, which elect another controller if they must
	ChangeFollower          // a broker restarts: one that is missing in an ISR of the node, or else the node itself
	ChangeDirectory         // the log directory of the operation fails
	ChangeRecords           // the committed records of a partition are deleted
	changes
)

var changeNames = [changes]string{"alone", "leaders", "topic", "controller", "follower", "directory", "records"}

func (c Change) String() string { return changeNames[c] }

// IsLag reports whether faults of this kind delay replication.
func (k Kind) IsLag() bool { return k == Lag || k == LagMetadata }

// CanHaveTrigger reports whether faults of this kind can wait for an event.
func (k Kind) CanHaveTrigger() bool {
	return k.IsForApplications() || (k.subjectWord() == "node" && !k.DamagesFiles())
}

// nodeName returns the text form of the index of a node, AnyNode or AllNodes.
func nodeName(index int) string {
	switch index {
	case AnyNode:
		return "any"
	case AllNodes:
		return "all"
	}
	return strconv.Itoa(index)
}

// node parses the result of nodeName.
func (w *lineParser) node() int {
	for _, index := range []int{AnyNode, AllNodes} {
		if w.skip(nodeName(index)) {
			return index
		}
	}
	return int(w.number(31))
}
