package faults

import (
	"slices"
	"strings"
	"time"
)

// Plan is a list of faults. Faults with the same time happen in the order of the list.
type Plan []Fault

// Fault is one fault: its kind, its place, its time and its parameters. Which fields are used
// depends on the kind.
type Fault struct {
	Kind Kind
	// On is the index of a node, AnyNode or AllNodes, or the start of a link. For Reset it is the number of a
	// connection, in the order of dialing.
	On      int
	To      int           // end of a link: index of a node, or Clients
	Groups  Groups        // for Partition
	ByOp    bool          // the fault happens at operation Op, not at time At
	Op      uint64        // number of a disk operation of the node since its first start, from 1
	At      time.Duration // virtual time
	Until   time.Duration // end of the fault, if its kind has one
	Delay   time.Duration // downtime, added latency, clock jump, or clock drift per second
	Bit     uint64        // selects a bit, the place where a log is cut off, or the damaged file; the amount of a limit
	Trigger string        // the fault waits from At on for this event of the node; package world defines the events
	Change  Change        // for Stall
	File    Damage        // for FileDamage, CrashDamage and StopDamage
	Name    string        // a topic, group, transactional id or API; see Kind.IsForApplications
	Error   string        // for FailRequest: Kafka's name of an error, such as NOT_COORDINATOR
}

// Kind is the kind of a fault.
type Kind uint8

// The kinds of faults.
const (
	PowerCut    Kind = iota // the node loses unsynced data and restarts after Delay
	Crash                   // the process dies, the page cache survives; restart after Delay
	Stop                    // clean shutdown; restart Delay after its end
	EIOSync                 // one sync fails, and some of its data never becomes durable
	EIOWrite                // one write fails, perhaps after a part of its data
	EIORead                 // one read fails
	DiskFull                // no space is left from At to Until
	DiskSlow                // each disk operation takes Delay longer from At to Until
	Flip                    // one stored bit is inverted
	FlipIndex               // one stored bit of an offset index is inverted
	Clock                   // the wall clock jumps by Delay
	Reset                   // a connection is reset
	Partition               // groups of nodes cannot reach each other
	Block                   // no data gets from On to To
	DelayLink               // each piece of data takes Delay longer from On to To
	ClogLink                // each connection from On to To gets one piece of data per Delay
	Pause                   // the process stops, as with SIGSTOP; its clock continues
	Wipe                    // the node loses its whole disk; restart after Delay
	Drift                   // the monotonic clock gains Delay per second
	FlipRecord              // one stored bit of a partition's records is inverted, not of the metadata log
	WipeLogs                // the node loses its log directories, but not its metadata log; restart after Delay
	Chop                    // power cut; the end of one partition's log is lost, from below its recovery point on
	FileDamage              // files are damaged, whether a process runs or not
	CrashDamage             // the process dies and files are damaged; restart after Delay
	StopDamage              // clean shutdown, then files are damaged; restart after Delay
	EIO                     // one disk operation of any kind fails
	NoSpace                 // the disk is full during one operation
	EIOLate                 // one disk operation hangs for Delay, and then fails
	FileLimit               // only Bit more files can be open from At to Until
	SpaceLimit              // only Bit more bytes fit on the disk from At to Until
	DirFail                 // all operations in log directory number Bit fail from At to Until
	DirFull                 // no space is left in log directory number Bit from At to Until
	Lag                     // the node gets records from its leaders Delay later, or never if the leader fails
	LagMetadata             // the same for the metadata log
	Fence                   // the controller fences the broker for Delay, as if its session had expired
	Stall                   // the operation that is the trigger is delayed by Until - At, while Change happens
	DirHang                 // operations in log directory number Bit do not return from At to Until
	kinds
)

var kindNames = [kinds]string{"power-cut", "crash", "stop", "eio-sync", "eio-write", "eio-read",
	"disk-full", "disk-slow", "flip", "flip-index", "clock", "reset",
	"partition", "block", "delay-link", "clog-link", "pause", "wipe", "drift", "flip-record",
	"wipe-logs", "chop", "damage", "crash-damage", "stop-damage", "eio", "no-space", "eio-late", "file-limit",
	"space-limit", "dir-fail", "dir-full", "lag", "lag-metadata", "fence", "stall", "dir-hang"}

func (k Kind) String() string {
	if k < kinds {
		return kindNames[k]
	}
	if k.IsForApplications() {
		return applicationKinds[k-firstApplicationKind].name
	}
	return "unknown"
}

// HasEnd reports whether faults of this kind last from At to Until.
func (k Kind) HasEnd() bool {
	switch k {
	case DiskFull, DiskSlow, Partition, Pause, Drift, FileLimit, SpaceLimit, Stall, DelayRequests:
		return true
	}
	return k.OnLink() || k.OnDir() || k.IsLag()
}

// OnLink reports whether faults of this kind affect a link: one direction between two nodes, or
// between a node and all clients.
func (k Kind) OnLink() bool { return k == Block || k == DelayLink || k == ClogLink }

// OnDir reports whether faults of this kind affect one log directory: that with the number Bit, modulo their count.
func (k Kind) OnDir() bool { return k == DirFail || k == DirFull || k == DirHang }

// HasDelay reports whether faults of this kind use Delay.
func (k Kind) HasDelay() bool {
	switch k {
	case PowerCut, Crash, Stop, DiskSlow, Clock, DelayLink, ClogLink, Wipe, WipeLogs, Drift, CrashDamage, StopDamage,
		EIOLate, Fence, DelayRequests:
		return true
	}
	return k.IsLag()
}

// CanStartAtOp reports whether faults of this kind can happen at a disk operation instead of a
// time.
func (k Kind) CanStartAtOp() bool {
	return k <= EIORead || (k.HasBit() && k != Chop) || k == Clock || k == Wipe || k == EIO || k == NoSpace ||
		k == EIOLate
}

// HasBit reports whether faults of this kind select a stored bit, or a place in a log, with
// Bit.
func (k Kind) HasBit() bool { return k == Flip || k == FlipIndex || k == FlipRecord || k == Chop }

// IsLimit reports whether faults of this kind limit a resource to the amount in Bit.
func (k Kind) IsLimit() bool { return k == FileLimit || k == SpaceLimit }

// DamagesFiles reports whether faults of this kind damage files as File describes.
func (k Kind) DamagesFiles() bool { return k == FileDamage || k == CrashDamage || k == StopDamage }

// LosesStorage reports whether the fault can destroy synced data. Such faults need a loss
// budget.
func (f Fault) LosesStorage() bool {
	switch f.Kind {
	case Wipe, WipeLogs, Chop:
		return true
	}
	return f.Kind.DamagesFiles() && f.File.Target != Index
}

// String returns the plan with one fault per line.
func (p Plan) String() string {
	var b strings.Builder
	for _, f := range p {
		b.WriteString(f.String())
		b.WriteByte('\n')
	}
	return b.String()
}

// DamagesQuorum reports whether the fault damages the metadata log or the vote of a voter.
func (f Fault) DamagesQuorum() bool {
	return f.Kind.DamagesFiles() && (slices.Contains(QuorumFiles, f.File.Target) || f.File.Target == Votes)
}
