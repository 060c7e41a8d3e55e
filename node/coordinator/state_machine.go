package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/env"
	"odradek/node/record"
)

// StateMachine is a pure state machine. It has no clock, log or connection: time is an argument,
// and the Outcome has everything that follows from a step.
//
// State that must survive is changed only by batches. The StateMachine applies the batches of a
// step itself, before the step returns. Replay and ReplayMarker apply those of the log.
type StateMachine interface {
	// Replay applies a record of the log. It must not keep its bytes.
	Replay(r Record, from Origin) error
	// ReplayMarker ends a transaction: the records of its producer since the last marker are
	// committed, or dropped.
	ReplayMarker(m Marker) error
	// Loaded is called once, when the whole log was replayed. out gets the messages that an earlier
	// StateMachine may not have sent.
	Loaded(now env.Time, out *Outcome)
	// Handle handles a request. The response may be in out, or in the Outcome of a later step. It
	// must not keep bytes of the request.
	Handle(now env.Time, req *Request, out *Outcome)
	// HandleMessageResult handles the response to a message, or the error why there is none.
	HandleMessageResult(now env.Time, a *MessageResult, out *Outcome)
	// NextTimer returns the time for the next call of HandleTimer; false: none.
	NextTimer() (at time.Duration, any bool)
	// HandleTimer does what is due, or continues work of an earlier step that had HasMore set.
	HandleTimer(now env.Time, out *Outcome)
}

// Request is a request of a client or of another node.
type Request struct {
	Token     Token
	Caller    Caller
	Client    limit.Client           // is charged for what the request adds
	SeesTopic func(name string) bool // reports whether the client may describe a topic; nil: all topics
	Body      kmsg.Request
	Access    Access
}

// Access says what a request does with the state. It matters while the log cannot be written (runtime_pause.go).
type Access uint8

// The kinds of access. The StateMachine responds to a read in the same step, and changes nothing.
const (
	MayWrite    Access = iota // usually changes nothing, like a heartbeat
	Writes                    // asks for a change
	Reads                     // any committed state may answer it
	ReadsLatest               // the response must show every change that was acknowledged
)

func (a Access) isRead() bool { return a == Reads || a == ReadsLatest }

// Token identifies a request until its response.
type Token uint64

// Caller is the client that sent a request. Host is an address after a slash.
type Caller struct{ ClientID, Host string }

// Producer is a producer id with its epoch.
type Producer struct {
	ID    int64
	Epoch int16
}

// Origin says when a record was written, in ms, and in which producer's transaction; nil: in none.
type Origin struct {
	Timestamp   int64
	Producer    *Producer
	BatchOffset int64 // where its batch begins
}

// Marker ends the transaction of a producer, with record.Commit or record.Abort (KIP-98).
type Marker struct {
	Producer         Producer
	Type             record.ControlType
	CoordinatorEpoch int32 // of the transaction coordinator
}

// Outcome is the result of a step. The batches are appended in their order. Responses and messages
// are sent when these and all earlier batches are committed.
type Outcome struct {
	Batches   []Batch
	Responses []Response
	Messages  []Message
	// HasMore requests another call of HandleTimer, after other events: work whose size depends on
	// clients is done in slices.
	HasMore bool
	// PruneBefore is an offset before which the log is not needed once these and all earlier batches are committed.
	PruneBefore int64
}

// Batch is records that are appended together: the log has all of them, or none. Each batch of a
// step has to leave a valid state, because the following ones may be lost.
type Batch struct {
	Records  []Record
	Producer *Producer // the records belong to its transaction; nil: to none
	Marker   *Marker   // instead of records
}

// Response is the response to the request with a token. Each request gets one.
type Response struct {
	To       Token
	Response kmsg.Response
}

// Message is a request to the leader of a partition, on any node. It may arrive more than once, and
// its response may be lost.
type Message struct {
	To   Partition
	Body kmsg.Request
	Tag  any // for the StateMachine: returned with the MessageResult
}

// Partition identifies a partition.
type Partition struct {
	Topic env.UUID
	Index int32
}

// MessageResult is the response to a message, or the error why there is none.
type MessageResult struct {
	Message
	Response kmsg.Response
	Err      error
}
