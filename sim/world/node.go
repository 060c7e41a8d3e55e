package world

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/quorum"
	"odradek/sim/exemption"
)

// DataDir is the first log directory of every node.
const DataDir = "/data"

// Boot is the input of a new process of a node.
type Boot struct {
	Rand        *rand.Rand
	Incarnation int // number of the process, from 0
	Node        int // index of the node
}

// MachineFactory creates the machines of a new process: machine 0 and the shards.
type MachineFactory func(Boot) []env.Machine

// Node is a simulated computer. Its disk survives while its processes start and end.
type Node struct {
	w              *World
	index          int
	newMachines    MachineFactory
	dirs           []string
	disk           *Disk
	syncTime       time.Duration // of every sync; 0: random
	diskDelay      time.Duration // added to each disk operation
	fullFaults     int           // number of faults that make the disk full
	wallSkew       time.Duration // offset of the wall clock
	drift          time.Duration // what the monotonic clock gains per second
	withoutPower   bool          // the node lost power and no process has started since
	diskOps        uint64        // disk operations of all processes so far
	faultsAtOp     map[uint64][]func()
	failsAfter     time.Duration // the next disk operation hangs for this time, and then fails; 0: it does not
	recordLag      time.Duration // see faults.Lag
	metadataLag    time.Duration
	incarnation    int
	startedAt      time.Duration            // when the last process started
	process        *process                 // nil: no process runs
	backups        map[time.Duration]*inode // of all files, by the time at which they were made
	hadDiskFailure bool                     // see mayStopNode
	wasDamaged     bool                     // see WasDamaged
	wasWiped       bool                     // see HasLostFiles
	afterDamage    int                      // the first process that started after files were last damaged
	metadataLosses int                      // see MetadataLosses
	isHeld         bool                     // see Hold
	movedAddrs     map[string]string        // by listener, see SetAddr

	// HasOtherLog means that the node may run with a metadata log that is not the cluster's. It is not checked.
	HasOtherLog bool
	// WasRemoved means that an operator has ended its membership during the run, as a broker and as a voter.
	WasRemoved bool

	// OnStopped is called when a process ends by itself. If it is nil, the next process starts
	// after World.RestartDelay.
	OnStopped func(err error)
}

// process is one run of the node's program.
type process struct {
	probeResults     []any            // bodies, see Node.probe
	credentials      []env.Credential // with which logins would be checked
	connectionLimits env.LimitConnections

	node          *Node
	clockBase     clockBase
	mailboxes     []*mailbox
	conns         map[env.ConnID]*endpoint
	lastConn      env.ConnID // of the last accepted connection
	diskQueue     *diskQueue
	ready         bool
	readyAt       time.Duration // when it became ready
	dead          bool
	pauses        int // number of active faults that pause the process
	nextShard     int
	stopRequested bool
	failedSyncs   []failedSync
	lastDelivery  map[machinePair]time.Duration // when the last message from one machine to another arrives
	heldMessages  map[machinePair][]any         // bodies, while they are stalled
}

// AddNode adds a node whose disk has these directories, and starts it. Nodes are numbered from
// 0. Other nodes reach it at Addr.
func (w *World) AddNode(make MachineFactory, dirs ...string) *Node {
	n := &Node{
		w:           w,
		index:       len(w.nodes),
		newMachines: make,
		dirs:        dirs,
		faultsAtOp:  map[uint64][]func(){},
		backups:     map[time.Duration]*inode{},
	}
	n.replaceDisk()
	w.nodes = append(w.nodes, n)
	for _, listener := range []string{Plaintext, Controller} {
		w.addrs[n.Addr(listener)] = address{n, listener}
	}
	n.Start()
	return n
}

// replaceDisk gives the node a new, empty disk.
func (n *Node) replaceDisk() {
	n.disk = NewDisk(rand.New(rand.NewPCG(n.w.Rand.Uint64(), uint64(n.index))), n.dirs...)
	n.disk.ReusesSpace = true
}

// Index returns the number of the node, from 0.
func (n *Node) Index() int { return n.index }

// Disk returns the node's disk.
func (n *Node) Disk() *Disk { return n.disk }

// SetSyncTime makes every sync take exactly d, so that latencies show how many syncs follow one another.
// Operations on different files then do not wait for one another.
func (n *Node) SetSyncTime(d time.Duration) { n.syncTime = d }

// Up reports whether a process runs and accepts clients.
func (n *Node) Up() bool { return n.process != nil && n.process.ready }

// StartedAt returns the virtual time at which the last process started.
func (n *Node) StartedAt() time.Duration { return n.startedAt }

// Uptime returns for how long the process has accepted clients; 0 if it does not.
func (n *Node) Uptime() time.Duration {
	if !n.Up() {
		return 0
	}
	return n.w.now - n.process.readyAt
}

// ConnectionLimits returns the limits that the process would apply to new connections. The simulator applies none.
func (n *Node) ConnectionLimits() env.LimitConnections {
	if n.process == nil {
		return env.LimitConnections{}
	}
	return n.process.connectionLimits
}

// Dirs returns the directories with which the node was added.
func (n *Node) Dirs() []string { return n.dirs }

// Down reports whether no process runs.
func (n *Node) Down() bool { return n.process == nil }

// Incarnation returns the number of processes that have ended.
func (n *Node) Incarnation() int { return n.incarnation }

// Start starts a process unless one runs.
func (n *Node) Start() {
	if n.process != nil || n.isHeld {
		return
	}
	n.withoutPower = false
	p := &process{node: n, clockBase: clockBase{since: n.w.now}, conns: map[env.ConnID]*endpoint{}}
	p.lastDelivery, p.heldMessages = map[machinePair]time.Duration{}, map[machinePair][]any{}
	p.diskQueue = newDiskQueue(p)
	n.process = p
	n.startedAt = n.w.now
	seed := rand.New(rand.NewPCG(n.w.Rand.Uint64(), uint64(n.incarnation)))
	var machines []env.Machine
	n.w.runMachine(func() { machines = n.newMachines(Boot{Rand: seed, Incarnation: n.incarnation, Node: n.index}) })
	for i, m := range machines {
		b := &mailbox{process: p, index: i, machine: m, out: env.NewOutbox(i)}
		b.drainFunc, b.out.Knobs = b.drain, n.w.Knobs
		p.mailboxes = append(p.mailboxes, b)
	}
	for _, b := range p.mailboxes {
		b.post(env.Started{})
	}
}

// startAfter starts a process after a while, unless another one has been started and ended
// meanwhile.
func (n *Node) startAfter(d time.Duration) {
	down := n.incarnation
	n.w.After(d, func() {
		if n.incarnation == down {
			n.Start()
		}
	})
}

// Stop requests a clean shutdown of the process.
func (n *Node) Stop() {
	if p := n.process; p != nil {
		p.stopRequested = true
		p.mailboxes[0].post(env.Shutdown{})
	}
}

// Restart stops the process cleanly, if one runs, and starts the next one.
func (n *Node) Restart() { n.stopAndRestart(time.Millisecond, func() {}) }

// Stall lets one machine, other than machine 0, handle no more events until the process ends. The
// node notices it, as in production.
func (n *Node) Stall(machine int) {
	if p := n.process; p != nil {
		p.mailboxes[machine].stalled = true
		p.mailboxes[0].post(env.Stalled{Machine: machine, Stalled: true})
	}
}

// EndStall lets a machine continue after Stall.
func (n *Node) EndStall(machine int) {
	if p := n.process; p != nil {
		p.mailboxes[machine].stalled = false
		p.mailboxes[0].post(env.Stalled{Machine: machine})
		n.w.After(0, p.mailboxes[machine].drainFunc)
	}
}

// Kill ends the process at once, as kill -9. The page cache survives.
func (n *Node) Kill() {
	if n.process == nil {
		return
	}
	n.process.diskQueue.tearWrites()
	n.process.terminate(false)
	n.disk.Crash()
}

// PowerCut ends the process. Unsynced data is lost in part or as a whole.
func (n *Node) PowerCut() {
	if n.process != nil {
		n.process.diskQueue.tearWrites()
		n.process.terminate(true)
	}
	n.withoutPower = true
	n.disk.PowerCut()
}

// Wipe is a power cut after which the disk is replaced by an empty one.
func (n *Node) Wipe() {
	n.PowerCut()
	n.replaceDisk()
	n.wasWiped = true
	n.changeFullFaults(0)
}

// WipeLogs is a power cut after which the log directories are empty. Other directories survive
// as in a power cut.
func (n *Node) WipeLogs() {
	n.PowerCut()
	for _, dir := range n.disk.LogDirs() {
		n.disk.Empty(dir)
	}
	n.wasWiped = true
}

// TruncateLog is a power cut after which the end of one partition's log is missing, from a
// random bit below the recovery point on.
func (n *Node) TruncateLog(bit uint64) {
	n.PowerCut()
	n.disk.truncateLog(bit)
	n.wasDamaged = true
}

// terminate ends the process: none of its pending work completes. The other sides of its
// connections are notified, but after a power cut perhaps only much later.
func (p *process) terminate(withoutPower bool) {
	p.node.w.endedVersion = p.node.w.MetadataVersion()
	p.diskQueue.endLateOps()
	p.dead = true
	p.node.process = nil
	p.node.incarnation++
	if w := p.node.w.Inspector; w != nil {
		w.ProcessEnded(p.node)
	}
	for _, b := range p.mailboxes {
		p.node.w.runMachine(b.machine.Discard)
	}
	for _, e := range p.endpoints() {
		e.processEnded(withoutPower)
	}
}

// endpoints returns the process's ends of its connections, the accepted ones first.
func (p *process) endpoints() []*endpoint {
	all := make([]*endpoint, 0, len(p.conns))
	for _, id := range slices.Sorted(maps.Keys(p.conns)) {
		all = append(all, p.conns[id])
	}
	return all
}

// stoppedItself handles env.Stopped: the process ended by itself.
func (p *process) stoppedItself(err error) {
	n := p.node
	p.terminate(false)
	n.disk.Crash()
	if err != nil && !p.stopRequested && n.w.violation == nil && !n.mayStop(err) {
		n.w.violation = fmt.Errorf(
			"stopped-without-fault: node %d has a working disk and log directory, but stopped: %w", n.index, err)
	}
	if n.OnStopped != nil {
		n.OnStopped(err)
		return
	}
	if !p.stopRequested {
		n.startAfter(n.w.RestartDelay)
	}
}

// mayStop reports whether the process may end with an error.
func (n *Node) mayStop(err error) bool {
	w := n.w
	if w.LosesQuorum && errors.Is(err, quorum.ErrSuperseded) {
		return true // it was absent during the recovery, and must stop
	}
	return (!w.ForbidsStops && w.IsDamaged == nil) || w.Exempts(exemption.FailedDisk, n.hadDiskFailure) ||
		w.Exempts(exemption.OtherMetadataLog, n.HasOtherLog)
}

// execute carries out an effect of a machine.
func (p *process) execute(b *mailbox, e env.Effect) {
	w := p.node.w
	switch e := e.(type) {
	case *env.Disk:
		p.diskQueue.add(b, e)
	case *env.Store:
		w.Store.submit(b, *e)
	case env.Dial:
		p.dial(b, e)
	case *env.Reply:
		b.reply(e)
	case env.Pause:
		b.pause(e.Conn, true)
	case env.Resume:
		b.pause(e.Conn, false)
	case env.CloseConn:
		b.closeConn(e.Conn)
	case env.WakeAt:
		b.setAlarm(e.At)
	case env.Send:
		p.send(b, e)
	case env.Log:
		if w.logs != nil {
			fmt.Fprintf(w.logs, "%v node %d: %s\n", w.now, p.node.index, e.Text)
		}
		if w.OnLog != nil {
			w.OnLog(p.node, e.Text)
		}
		if w.OnAdvice != nil && e.Advice.Action != env.NoAction {
			w.OnAdvice(p.node, e.Advice)
		}
	case env.SetCredentials:
		p.setCredentials(e)
	case env.LimitConnections:
		p.connectionLimits = e
	case env.ProbeResult:
		p.probeResults = append(p.probeResults, e.Body)
	case env.AbandonDir:
		p.diskQueue.abandon(e.Dir)
	case env.Ready:
		p.ready, p.readyAt = true, p.node.w.now
	case env.Stopped:
		if e.Err != nil && w.logs != nil {
			fmt.Fprintf(w.logs, "%v node %d stopped: %v\n", w.now, p.node.index, e.Err)
		}
		p.stoppedItself(e.Err)
	}
}

// send carries out env.Send.
func (p *process) send(b *mailbox, e env.Send) {
	w := p.node.w
	if e.To < 0 || e.To >= len(p.mailboxes) {
		w.fail("machine %d sends to machine %d, but there are only %d machines", b.index, e.To, len(p.mailboxes))
		return
	}
	pair := machinePair{b.index, e.To}
	if _, isHeld := p.heldMessages[pair]; !isHeld {
		p.node.triggerAtMessage(pair, e.Body)
	}
	if bodies, isHeld := p.heldMessages[pair]; isHeld {
		p.heldMessages[pair] = append(bodies, e.Body)
		return
	}
	p.deliverMessage(pair, e.Body)
}

// deliverMessage delivers a message between machines after a short, sometimes long, delay. Messages from
// one machine to another stay in order.
func (p *process) deliverMessage(pair machinePair, body any) {
	w := p.node.w
	takes := w.RandomDuration(0, 20*time.Microsecond)
	if w.Rand.IntN(100) == 0 {
		takes = w.RandomDuration(0, 2*time.Millisecond)
	}
	p.lastDelivery[pair] = max(p.lastDelivery[pair], w.runningTime()+takes)
	w.After(p.lastDelivery[pair]-w.runningTime(), func() {
		p.mailboxes[pair.to].post(env.Message{From: pair.from, Body: body})
	})
}

// AllUp reports whether all nodes accept clients.
func (w *World) AllUp() bool {
	return !slices.ContainsFunc(w.nodes, func(n *Node) bool { return !n.Up() })
}
