package checker

import "math"

// Unknown stands for an offset, timestamp or high watermark that the response does not contain.
const Unknown = int64(-1)

// never is the return time of an operation without a known outcome.
const never = int64(math.MaxInt64)

// ID is the index of an operation in its history.
type ID int32

// TP is a topic partition. If a topic is deleted and created again, the new one is a different
// topic: use its topic id as the name, or name#2.
type TP struct {
	Topic     string
	Partition int32
}

// Value identifies a record. Each value should be sent only once in a history: a value that is
// sent twice counts as one record that the application sent twice. History.Text makes values of
// strings.
type Value uint64

// Record is a record as it was sent (its Offset is Unknown) or as a client received it.
// Timestamp is in milliseconds, or Unknown.
type Record struct {
	Offset    int64
	Timestamp int64
	Value     Value
}

// Kind is the kind of an operation.
type Kind uint8

// The kinds of operations, named after the Kafka requests that carry them.
const (
	ProduceOp Kind = iota
	FetchOp
	ListOffsetsOp
	CreateTopicOp
	DeleteTopicOp
	MetadataOp
	DeleteRecordsOp
	OffsetCommitOp
	OffsetFetchOp
	OffsetDeleteOp // OffsetDelete, or DeleteGroups
	AssignOp       // JoinGroup with SyncGroup, or a ConsumerGroupHeartbeat that returns an assignment
	HeartbeatOp
	LeaveOp
	RevokeOp // not a request: a member stops processing partitions
	TxnOp    // a transaction, from its first operation to the response of EndTxn

	AcquireOp     // one partition of a ShareFetch that requests records
	AcknowledgeOp // the acknowledgements for one partition in a ShareFetch or ShareAcknowledge
	DeadLettersOp // not a request: the records of a partition whose dead letters were read
	DrainedOp     // not a request: a share group has nothing left to deliver; the records that were never removed
)

// kindNames are the names of the kinds in files and reports.
var kindNames = []string{"produce", "fetch", "list", "create", "delete", "metadata", "trim",
	"commit", "committed", "forget", "assign", "heartbeat", "leave", "release", "txn",
	"acquire", "acknowledge", "dead-letters", "drained"}

// isGroupOp reports whether a member of a group can send an operation of this kind.
func (k Kind) isGroupOp() bool {
	return k == FetchOp || (OffsetCommitOp <= k && k <= RevokeOp) || k.isShareOp()
}

func (k Kind) String() string { return nameAt(kindNames, int(k)) }

// Outcome is what the client learned about an operation.
type Outcome uint8

// Fail means that the operation certainly had no effect. Indeterminate means that the client does not
// know: it may have an effect now or at any later time (timeout, lost connection, an error after
// the append). Operations that are still Pending count as Indeterminate. Corrupt means that the client
// received a wrong CRC.
const (
	Pending Outcome = iota
	OK
	Fail
	Indeterminate
	Corrupt
)

var outcomeNames = []string{"pending", "ok", "fail", "maybe", "corrupt"}

func (o Outcome) String() string { return nameAt(outcomeNames, int(o)) }

// nameAt returns names[i], or "?" for an unknown i.
func nameAt(names []string, i int) string {
	if i < len(names) {
		return names[i]
	}
	return "?"
}

// Values that a ListOffsets may request instead of a timestamp (KIP-79, KIP-734).
const (
	Latest       = int64(-1)
	Earliest     = int64(-2)
	MaxTimestamp = int64(-3)
)

// Produce is one record batch for one partition. Producer is Unknown without idempotence.
// Resends says that the client retries by itself; without idempotence the batch may then be in
// the log more than once.
type Produce struct {
	Producer int64
	Sequence int32
	Epoch    int16
	Acks     int8
	Resends  bool
	Records  []Record
}

// Fetch is one fetch of a partition, or one poll of a consumer. From is the requested offset, or
// Unknown. Seek says that the position was set on purpose (first poll, seek, reset) instead of
// being where the previous poll ended.
type Fetch struct {
	From          int64
	Seek          bool
	ReadCommitted bool
	Membership    Membership // the group member that processes the records, if any
}

// FetchResult is the response to a Fetch. Records are those at or above From, in the order
// received. OutOfRange is Kafka's error OFFSET_OUT_OF_RANGE.
type FetchResult struct {
	Records       []Record
	HighWatermark int64
	LogStart      int64
	OutOfRange    bool
}

// AnnotationKind is the kind of an event that is not an operation.
type AnnotationKind string

// FinalRead says that from this time on every partition is read from its log start to its end.
// All records that were acknowledged or read before must be in that read.
const (
	Crash     AnnotationKind = "crash"
	PowerCut  AnnotationKind = "power-cut"
	Fault     AnnotationKind = "fault"
	Heal      AnnotationKind = "heal"
	FinalRead AnnotationKind = "final-read"

	// GroupsCaughtUp says that from this time on every group has all its partitions assigned,
	// read to the end, and committed.
	GroupsCaughtUp AnnotationKind = "groups-settled"

	// WrongResponse says that a client got a response which is wrong in a way that operations do not show.
	WrongResponse AnnotationKind = "wrong-response"
)

// Annotation is an event that is not an operation, such as a crash. Reports show it beside the
// operations.
type Annotation struct {
	At   int64
	Kind AnnotationKind
	Text string
}

// Op is one complete operation, as History.Op returns it and as a line of a file holds it. The
// meaning of the numbers depends on Kind, which the table names as files do. Unused fields are zero.
//
//	           Offset            Aux1                 Aux2
//	produce    base offset       bytes of the batch   attempts to send it
//	fetch      requested offset  high watermark       log start
//	list       returned offset   requested timestamp  returned timestamp
//	trim       requested start   new log start
//	create                                            number of partitions
//	commit     committed offset                       node that received it
//	committed  returned offset                        node that answered
//	assign, heartbeat, leave                          node that answered
//	acquire    node              least leader epoch   largest leader epoch
//	acknowledge: the same
type Op struct {
	Kind           Kind
	Outcome        Outcome
	Process        int32
	TP             TP
	Invoke, Return int64
	Offset         int64
	Aux1           int64
	Aux2           int64
	Producer       int64
	Sequence       int32
	Epoch          int16
	Acks           int8
	Flags          Flags
	Records        []Record
	Shared         []ShareRecord // instead of Records, in the operations of share groups
	Reason         string
	Membership     Membership
	Metadata       string
	Owned          []TP  // assign: the whole assignment; release: the partitions given up
	Txn            int64 // number of its transaction, which a TxnOp has as well; 0: none
}

// Flags are the boolean properties of an operation.
type Flags uint8

// Exists is the result of a MetadataOp.
const (
	Resends Flags = 1 << iota
	Seek
	ReadCommitted
	OutOfRange
	Exists
)
