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
	DelayRequests      // each request of an API reaches its node Delay later, from At to Until
	AddMember          // another member joins a group, is assigned partitions, and leaves
	AbortTransaction   // the open transaction of a transactional id is aborted, and its producer is fenced
	KillApplication    // the application ends without writing or committing any more, and starts again
)

const firstApplicationKind Kind = 128

// All is the Name of all topics, groups or transactional ids.
const All = "*"

// applicationKinds has the words of the text form, in the order of the kinds.
var applicationKinds = [...]struct{ subject, name string }{
	{"topic", "move-leader"}, {"group", "move-coordinator"}, {"txn", "move-txn-coordinator"},
	{"group", "rebalance"}, {"api", "fail"}, {"api", "drop-response"}, {"api", "delay"},
	{"group", "add-member"}, {"txn", "abort"}, {"app", "kill"},
}

// IsForApplications reports whether only package kafkatest carries out faults of this kind.
func (k Kind) IsForApplications() bool {
	return k >= firstApplicationKind && int(k-firstApplicationKind) < len(applicationKinds)
}

// Category returns the text of a fault without its times, node and names, such as "node crash on ack:Produce".
func (f Fault) Category() string {
	s := f.Kind.subjectWord()
	if s == "api" {
		s += " " + f.Name
	}
	s += " " + f.Kind.String()
	if f.Kind == FailRequest {
		s += " " + f.Error
	}
	if f.Trigger != "" {
		s += " on " + f.Trigger
	}
	return s
}
