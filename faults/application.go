package faults

// The kinds of faults for tests of applications (package kafkatest). They name what an application
// uses in Fault.Name. Draw never draws them, and the simulator does not carry them out.
const (
	_ Kind = firstApplicationKind - 1 + iota

	MoveLeader         // another replica leads a partition ("orders:0"), or each of a topic
	MoveCoordinator    // another node becomes the coordinator of a group
	MoveTxnCoordinator // another node becomes the coordinator of a transactional id
	Rebalance          // the members of a group are removed, and have to join again
	FailRequest        // the next request of an API is not carried out, and gets Error
	DropResponse       // the next request of an API is carried out, and gets no response
)

const firstApplicationKind Kind = 128

// All is the Name of all topics, groups or transactional ids.
const All = "*"

// applicationKinds has the words of the text form, in the order of the kinds.
var applicationKinds = [...]struct{ subject, name string }{
	{"topic", "move-leader"}, {"group", "move-coordinator"}, {"txn", "move-txn-coordinator"},
	{"group", "rebalance"}, {"api", "fail"}, {"api", "drop-response"},
}

// IsForApplications reports whether only package kafkatest carries out faults of this kind.
func (k Kind) IsForApplications() bool {
	return k >= firstApplicationKind && int(k-firstApplicationKind) < len(applicationKinds)
}
