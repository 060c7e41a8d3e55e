package report

import "odradek/checker"

// Run is what a page shows. Only Result is required. Times are those of the history, in nanoseconds, and nodes are
// named by their node.id. The lists may be in any order.
type Run struct {
	Result *checker.Result

	Title   string // the subject of the verdict, such as "Seed 71"; "": "The history"
	Command string // repeats the run
	Facts   []Fact

	// Failure says why the run failed, if the reason is not an anomaly of Result. Its first line completes the verdict.
	Failure  string
	FailedAt int64 // 0: unknown
	// Expected says why anomalies and Failure do not count in this run; "": they do.
	Expected string

	Nodes []Node // nodes that only the other lists mention get a lane, too
	// Faults replace the history's annotations of faults. If there are none, those annotations are shown: on the lanes
	// of their nodes if they have the text form of package faults.
	Faults     []Fault
	Downtimes  []Downtime
	Partitions []PartitionState
	Replicas   []ReplicaState
	Messages   []Message
	Logs       []LogLine
}

// Clients stands for all clients where a node.id is expected.
const Clients = int32(-1)

// Fact is one line about the run, such as {"cluster", "3 brokers"}.
type Fact struct{ Label, Text string }

// Node is a broker or a controller.
type Node struct {
	ID   int32
	Note string // a few words beside its id, such as its role or address
}

// Fault is a fault that lasts from From to To. To is at most From if it has no duration.
type Fault struct {
	Nodes    []int32 // empty: the cluster as a whole
	From, To int64
	Name     string // a word or two, such as "kill"
	Text     string // the complete description
}

// Downtime is a time in which a node has no process.
type Downtime struct {
	Node     int32
	From, To int64
}

// PartitionState is the metadata of a partition from At on.
type PartitionState struct {
	At       int64
	TP       checker.TP
	Leader   int32 // negative: none
	Epoch    int32 // of the leader
	ISR, ELR []int32
}

// ReplicaState is what a node knows about its own replica from At on.
type ReplicaState struct {
	At                        int64
	TP                        checker.TP
	Node                      int32
	Role                      Role
	Epoch                     int32 // of the leader
	Start, HighWatermark, End int64
	Synced                    int64 // the records below it survive a power cut; End includes those in memory
}

// Role is what a replica does.
type Role string

// A replica is Closed if its process has ended, or if it was removed from the node.
const (
	Leader   Role = "leader"
	Follower Role = "follower"
	Closed   Role = "closed"
)

// Message is a request or a response on the network.
type Message struct {
	From, To      int32
	Sent, Arrived int64 // Arrived is checker.Unknown if the message was lost
	Text          string
}

// LogLine is a message in the log of a node.
type LogLine struct {
	At   int64
	Node int32
	Text string
}
