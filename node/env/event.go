package env

import "time"

// Event is something that happens to a machine.
type Event interface{ event() }

type (
	// Started is the first event of a machine.
	Started struct{}

	// ConnOpened reports a new connection of a client or another node. All events of the
	// connection go to the same machine: machine 0 if the listener is named in
	// controller.listener.names, else a shard.
	ConnOpened struct {
		Conn       ConnID
		Listener   string // name of the listener, for instance PLAINTEXT or CONTROLLER
		Local      string // address of the node that the client used, "host:port"
		Peer       string // address of the client, "host:port"
		Principal  string // from the client's certificate, for instance "User:alice"; "": none. See also SASLStep
		NeedsLogin bool   // the listener uses SASL: the principal is not known yet
	}

	// Dialed reports that a dialed connection is open.
	Dialed struct{ Conn ConnID }

	// Request is a complete frame without its size prefix: a request of a client, or a response on
	// a dialed connection. The machine owns the bytes until it returns them in a Reply. The event
	// itself is only valid during the step.
	Request struct {
		Conn     ConnID
		Frame    []byte
		Received time.Duration // when it was read from the socket (Time.Mono); 0: now
	}

	// Sent reports that replies were passed to the operating system completely. Size and Memory are
	// the sums of what Reply.Size returns for them.
	Sent struct {
		Conn   ConnID
		Size   int
		Memory int
	}

	// ConnClosed is the last event of a connection, whichever side has closed it. It is the only
	// event of a dialed connection that failed.
	ConnClosed struct {
		Conn       ConnID
		Unreadable FileID // the file of a reply whose range could not be read, if that closed it; otherwise 0
		DeviceErr  error  // the error of its disk; nil: the file is too short
	}

	// Wake reports that the time of the last WakeAt has come. It may be early or outdated, so the
	// machine checks its timers.
	Wake struct{}

	// Message is a value from another machine of the same node. It must not be modified.
	Message struct {
		From int
		Body any
	}

	// DiskDone reports the completion of a disk operation.
	DiskDone struct {
		Op       OpID
		Kind     DiskKind
		File     FileID
		OnDone   Completer // from the effect
		N        int       // bytes read or written
		Size     int64     // Open: the file's size; FreeSpace: the free bytes
		Capacity int64     // FreeSpace: the size of the disk, in bytes
		Data     []byte    // Read: the bytes, owned by the machine
		Entries  []Entry   // List: sorted by name
		Err      error     // nil, ErrNotExist, ErrExist, ErrNoSpace, ErrSkipped, or an *IOError
	}

	// Drained is the last event of a batch: the machine has handled all events that were waiting.
	// It emits syncs only here, so that one sync covers all writes of the batch.
	Drained struct{}

	// Shutdown asks the node to stop cleanly. The effect Stopped reports the end.
	Shutdown struct{}

	// Stalled tells machine 0 that another machine has not finished a step for seconds, or that it
	// continues.
	Stalled struct {
		Machine int
		Stalled bool
	}

	// DirStalled tells machine 0 that a disk operation in a directory has not returned for seconds, or that all such
	// operations have returned. Dir is a log directory, or that of the metadata log.
	DirStalled struct {
		Dir     string
		Stalled bool
	}
)

func (Started) event()    {}
func (ConnOpened) event() {}
func (Dialed) event()     {}
func (*Request) event()   {}
func (Sent) event()       {}
func (ConnClosed) event() {}
func (Wake) event()       {}
func (Message) event()    {}
func (*DiskDone) event()  {}
func (Drained) event()    {}
func (Stalled) event()    {}
func (DirStalled) event() {}
func (Shutdown) event()   {}

// Entry is an entry of a directory.
type Entry struct {
	Name string
	Dir  bool
	Size int64
}

// Completer handles the completion of a disk operation.
type Completer interface {
	Completed(now Time, done *DiskDone, out *Outbox)
}
