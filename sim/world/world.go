package world

import (
	"fmt"
	"io"
	"math/rand/v2"
	"runtime/debug"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/sim/exemption"
)

// World is a simulated cluster with its clients: nodes, disks, network and one clock. It is
// created from a seed and runs in a single thread.
type World struct {
	Rand *rand.Rand
	// SlowReaders makes one client connection in this many read its responses slowly; 0: none.
	SlowReaders int
	// NoSlowSyncs makes disks sync at their usual speed, never much slower.
	NoSlowSyncs bool
	// VerificationDelay delays the responses of transaction coordinators to the leaders that verify a batch.
	VerificationDelay time.Duration
	// RestartDelay is the time until a node starts again after its process has ended by itself.
	RestartDelay time.Duration
	// Knobs replace constants in the processes that start from now on.
	Knobs env.Knobs
	// OnFault is called for each fault when it happens. It may be nil.
	OnFault func(faults.Fault)
	// AllowLoss reports whether a fault that loses storage may happen now; otherwise the fault
	// waits. nil allows all.
	AllowLoss func(faults.Fault) bool
	// OnLog gets the log lines of the nodes. It may be nil.
	OnLog func(n *Node, line string)
	// OnAdvice gets what log messages of the nodes advise an operator to do. It may be nil.
	OnAdvice func(*Node, env.Advice)
	// OnRestore gets the metadata with which a new cluster begins after all nodes were destroyed. It may be nil.
	OnRestore func(*meta.Image)
	// OnAdoption checks the files of the nodes after an adoption, see Adopted. It may be nil.
	OnAdoption func() error
	// OnRecovery gets the ends of the copies of the metadata log that a recovery has compared. It may be nil.
	OnRecovery func(chosen quorum.Position, copies []quorum.Position)
	// OnDiskStep gets each change of a disk before it happens. An error ends the run. It may be nil.
	OnDiskStep func(*Node, DiskStep) error
	// FindUnnoticedDamage returns an error while a process has yet to notice damage to its files. It may be nil.
	FindUnnoticedDamage func() error

	// IsDamaged reports whether files of a node were damaged and are not known to be repaired.
	// nil means that this world damages no files.
	IsDamaged func(*Node) bool
	// AddsVoters reports whether an operator is giving nodes their votes back. It is nil without an operator.
	AddsVoters func() bool
	// NothingDeleted means that no client has deleted records so far: every log starts at
	// offset 0.
	NothingDeleted bool
	// LosesQuorum means that most voters may lose their storage, with their replicas.
	LosesQuorum bool
	// LosesMetadata means that no copy of the newest metadata survives that.
	LosesMetadata bool
	// HasFlippedRecords means that a fault has flipped a bit in a segment.
	HasFlippedRecords bool
	// HasFlippedOffset means that such a bit was in the base offset of a batch, which no checksum covers.
	HasFlippedOffset bool
	// Exemptions are those that have applied so far.
	Exemptions exemption.Set
	// ForbidsStops makes it a violation if a process ends with an error although its disk works. So does IsDamaged.
	ForbidsStops bool
	// Changer changes leaders and topics for faults. If it is nil they stay.
	Changer Changer
	// Inspector checks the nodes after each step. It may be nil.
	Inspector Inspector
	// WorkInspector is set by an Inspector that is one, so that it also works inside a recorder. It may be nil.
	WorkInspector WorkInspector
	// Recorder gets all messages between nodes and clients. It may be nil.
	Recorder Recorder
	// Store is the object store of the nodes that are configured with one.
	Store *Store

	seed         uint64
	nodes        []*Node
	addrs        map[string]address
	net          network
	cryptoSource cryptoSource // for code of the nodes that reads crypto/rand
	queue        queue
	now          time.Duration
	suspended    time.Duration // the part of now that has passed in Suspend
	trace        trace
	dialed       int // connections so far
	steps        uint64
	events       uint64
	crash        error // a panic of a machine, or a broken rule of package env
	violation    error // what the Inspector found
	logs         io.Writer
	endedVersion int64 // MetadataVersion when the last process ended

	healings int                     // number of calls of Heal; faults scheduled before the last one are cancelled
	resets   map[int][]time.Duration // when connections are reset, by connection number
	armed    []*armedFault           // wait for their triggers
	stalls   []*func()               // release the operations that are stalled
}

// Inspector checks the state of the nodes. An error from it ends the run.
type Inspector interface {
	Stepped(*Node, env.Machine) error // a machine has handled an event and its effects were carried out
	ProcessEnded(*Node)               // the node's process has ended
	// called when all faults have ended, all replicas are in sync and clients are idle
	CheckHealed() error
	MetadataVersion() int64   // the newest metadata version that any node has replayed
	Coverage() map[string]int // how often each situation occurred that tests should reach
}

// WallStart is the wall clock at virtual time 0, in milliseconds.
const WallStart = 1_700_000_000_000

// NewWorld returns a world without nodes. All its random decisions come from the seed.
func NewWorld(seed uint64) *World {
	w := &World{
		Rand: env.RandStream(seed, -1, "world"), resets: map[int][]time.Duration{}, RestartDelay: time.Second,
		addrs: map[string]address{}, net: newNetwork(), cryptoSource: cryptoSource{env.RandStream(seed, -1, "crypto")},
		seed: seed,
	}
	w.Store = &Store{
		w: w, objects: map[string][]byte{}, intact: map[string][]byte{}, Requests: map[env.StoreKind]int{},
	}
	return w
}

// Now returns the virtual time.
func (w *World) Now() time.Duration { return w.now }

// Nodes returns all nodes by index.
func (w *World) Nodes() []*Node { return w.nodes }

// Steps returns the number of events that machines have handled.
func (w *World) Steps() uint64 { return w.steps }

// Events returns the number of scheduled functions that have run.
func (w *World) Events() uint64 { return w.events }

// WallClock returns the time of a correct wall clock in milliseconds.
func (w *World) WallClock() int64 { return WallStart + w.now.Milliseconds() }

// Violation returns the first invariant that was violated; nil if there is none.
func (w *World) Violation() error { return w.violation }

// Crash returns the panic of a machine, with its stack, or the rule of package env that it
// broke; nil if neither happened.
func (w *World) Crash() error { return w.crash }

// Exempts returns applies, and notes that an exemption has applied if that is true.
func (w *World) Exempts(e *exemption.Exemption, applies bool) bool {
	return w.Exemptions.Exempts(e, applies)
}

// After schedules f to be called after d.
func (w *World) After(d time.Duration, f func()) { w.queue.push(w.now+max(d, 0), f) }

// LogTo writes the log lines of the nodes to out.
func (w *World) LogTo(out io.Writer) { w.logs = out }

// TraceTo writes a line for each event and effect to out.
func (w *World) TraceTo(out io.Writer) { w.trace.out = out }

// Run runs scheduled events until done returns true, no event is left before the virtual time
// until, maxEvents events have run, or the world has failed. It reports whether done returned true.
func (w *World) Run(until time.Duration, maxEvents uint64, done func() bool) bool {
	for last := w.events + maxEvents; w.crash == nil && w.violation == nil && w.events < last; w.events++ {
		if done() {
			return true
		}
		next, ok := w.queue.pop(until)
		if !ok {
			w.now = max(w.now, until)
			return done()
		}
		w.now = next.at
		next.do()
	}
	return false
}

// maxEvents limits RunUntil and RunFor. It ends a run in which a machine keeps itself busy forever.
const maxEvents = 5_000_000

// RunUntil runs the world until done returns true, for at most timeout of virtual time. It reports
// whether done returned true.
func (w *World) RunUntil(timeout time.Duration, done func() bool) bool {
	return w.Run(w.now+timeout, maxEvents, done)
}

// RunFor lets virtual time pass. It returns earlier if the world fails, or after too many events.
func (w *World) RunFor(d time.Duration) { w.RunUntil(d, func() bool { return false }) }

// CheckHealed calls Inspector.CheckHealed every second until it succeeds, for at most timeout. Its last error
// becomes the Violation.
func (w *World) CheckHealed(timeout time.Duration) {
	if w.Inspector != nil {
		w.awaitCheck(timeout, w.Inspector.CheckHealed)
	}
}

// CheckDamageIsNoticed is CheckHealed for FindUnnoticedDamage.
func (w *World) CheckDamageIsNoticed(timeout time.Duration) {
	if w.FindUnnoticedDamage != nil {
		w.awaitCheck(timeout, w.FindUnnoticedDamage)
	}
}

// awaitCheck calls check every second until it succeeds, for at most timeout. Its last error becomes the Violation.
func (w *World) awaitCheck(timeout time.Duration, check func() error) {
	if w.violation != nil {
		return
	}
	limit := w.now + timeout
	err := check()
	for err != nil && w.violation == nil && w.crash == nil && w.now < limit {
		w.RunFor(time.Second)
		err = check()
	}
	if w.violation == nil {
		w.violation = err
	}
}

// Adopted reports that all nodes are adopted, and about to start. An error of OnAdoption becomes the Violation.
func (w *World) Adopted() {
	if w.OnAdoption != nil && w.violation == nil {
		w.violation = w.OnAdoption()
	}
}

// Hash returns the hash of everything that has happened and of the contents of the disks. See
// trace for changes of the code that keep it.
func (w *World) Hash() uint64 {
	t := w.trace
	for _, n := range w.nodes {
		t.bytes([]byte(n.disk.Summary()))
	}
	return uint64(t.digest)
}

// MessageHash returns the hash of the messages between the machines of a node.
func (w *World) MessageHash() uint64 { return uint64(w.trace.messages) }

// Close ends all processes and releases their suspended tasks. The world must not be used
// afterwards.
func (w *World) Close() {
	w.Recorder = nil // messages in flight are not reported as lost
	for _, n := range w.nodes {
		if n.process != nil {
			n.process.terminate(false)
		}
	}
}

// runMachine calls code of a node. A panic in it ends the run.
func (w *World) runMachine(code func()) {
	was := replaceCryptoReader(w.cryptoSource)
	defer func() {
		replaceCryptoReader(was)
		if p := recover(); p != nil {
			w.fail("panic in a machine: %v\n%s", p, debug.Stack())
		}
	}()
	code()
}

// fail ends the run because a machine broke a rule.
func (w *World) fail(format string, args ...any) {
	if w.crash == nil {
		w.crash = fmt.Errorf("at %v: %w", w.now, fmt.Errorf(format, args...))
	}
}
