package quorum_test

import (
	cryptorand "crypto/rand"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/quorum"
)

// world is a quorum of voters on simulated disks with a simulated network.
//
//	voters -> inFlight (may be lost, duplicated, reordered) -> voters;   all calls of Committed -> committed
type world struct {
	rng         *rand.Rand
	now         env.Time
	nodes       []*node
	inFlight    []message         // frames on the network
	faulty      bool              // frames may be lost, duplicated and reordered
	partitioned map[[2]int32]bool // pairs of nodes that cannot communicate
	committed   map[int64]string  // all records passed to Committed on any node, by offset
	leaders     map[int32]int32   // node id by epoch
	acked       map[string]int64  // proposals that a leader knows to be committed, with their offsets
	proposed    int
	counts      map[string]int // how often an event has occurred
	err         error          // the first violation
}

type message struct {
	from, to int32
	frame    []byte
}

// node is a voter and its owner. Its state is the list of all records.
type node struct {
	*process
	w         *world
	self      quorum.Voter
	q         *quorum.Quorum
	up        bool
	ready     bool
	failure   error // why the voter has stopped
	state     []string
	end       int64
	epoch     int32      // in which it is the leader; 0: it is not
	leaderID  int32      // the known leader
	proposals []proposal // not committed yet
	leading   int

	checkRecord quorum.RecordCheck // from its next start on
}

// proposal is a proposed record: the offset after it, and its value.
type proposal struct {
	end   int64
	value string
}

func newWorld(seed uint64, n int) *world {
	w := &world{rng: rand.New(rand.NewPCG(seed, 7)), now: env.Time{Wall: 1_700_000_000_000}, counts: map[string]int{}}
	w.partitioned = map[[2]int32]bool{}
	w.committed = map[int64]string{}
	w.leaders = map[int32]int32{}
	w.acked = map[string]int64{}
	cryptorand.Reader = rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8), byte(n)})
	for i := range n {
		x := &node{w: w, process: newProcess(rand.New(rand.NewPCG(seed, uint64(i)+100)))}
		x.self = quorum.Voter{ID: int32(i + 1), Dir: env.NewUUID(w.rng)}
		w.nodes = append(w.nodes, x)
	}
	return w
}

func (w *world) reportViolation(format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf(format, args...)
	}
}

// configured returns the voters as controller.quorum.voters names them: without directory ids.
func (w *world) configured() (all []quorum.Voter) {
	for _, n := range w.nodes {
		all = append(all, quorum.Voter{
			ID: n.self.ID, Endpoints: []quorum.Endpoint{{Name: "CONTROLLER", Host: "h", Port: uint16(n.self.ID)}},
		})
	}
	return all
}

// start starts a process.
func (n *node) start() {
	n.up, n.ready, n.failure = true, false, nil
	n.state, n.end, n.epoch, n.leaderID, n.proposals, n.q = nil, 0, 0, -1, nil, nil
	n.tasks.Start(n.w.now, n.out, func(t *env.Task) (err error) {
		n.q, err = quorum.Open(t, n.options())
		return err
	}, func(now env.Time, err error, out *env.Outbox) {
		if err != nil {
			n.failure = err
			return
		}
		n.ready = true
		n.q.Start(now, out)
	})
}

func (n *node) options() quorum.Options {
	return quorum.Options{Dir: "d/__cluster_metadata-0", ClusterID: "c", Self: n.self, Voters: n.w.configured(),
		Owner: n, Tasks: n.tasks, Rand: n.rng, CheckRecord: n.checkRecord}
}

// kill stops the node. With power it also loses what was not synced.
func (n *node) kill(power bool) {
	if n.up {
		n.stop(power)
	}
	n.up, n.ready, n.epoch = false, false, 0
}

// wipe replaces the disk by an empty one.
func (n *node) wipe() {
	n.kill(true)
	n.process = newProcess(n.rng)
	n.self.Dir = env.NewUUID(n.w.rng)
}

// Send adds a frame to the network.
func (n *node) Send(to int32, frame []byte, _ *env.Outbox) {
	n.w.inFlight = append(n.w.inFlight, message{n.self.ID, to, frame})
}

// Committed checks that all nodes get the same records at the same offsets.
func (n *node) Committed(_ env.Time, first int64, records [][]byte, epoch int32, _ *env.Outbox) {
	if first < n.end {
		n.w.reportViolation("node %d was given offset %d after %d", n.self.ID, first, n.end)
	}
	for i, r := range records {
		at := first + int64(i)
		if before, ok := n.w.committed[at]; ok && before != string(r) {
			n.w.reportViolation("offset %d is %q at node %d, and was %q", at, r, n.self.ID, before)
		}
		n.w.committed[at] = string(r)
		n.state = append(n.state, string(r))
	}
	n.end = first + int64(len(records))
	for len(n.proposals) > 0 && n.proposals[0].end <= n.end && epoch == n.epoch {
		n.w.acked[n.proposals[0].value] = n.proposals[0].end - 1
		n.proposals = n.proposals[1:]
	}
	n.checkState("Committed")
}

func (n *node) CommittedControl(_ env.Time, last int64, _ int32, _ *env.Outbox) {
	if last < n.end {
		n.w.reportViolation("node %d was given the control record %d after %d", n.self.ID, last, n.end)
	}
}

// checkState checks that the state contains all committed records before its end.
func (n *node) checkState(when string) {
	want := 0
	for at := range n.w.committed {
		if at < n.end {
			want++
		}
	}
	if want != len(n.state) {
		n.w.reportViolation("%s: node %d has %d records below %d, of %d", when, n.self.ID, len(n.state), n.end, want)
	}
}

// Leading checks that an epoch has only one leader, and that the leader has all committed records.
func (n *node) Leading(_ env.Time, epoch int32, _ *env.Outbox) {
	if other, ok := n.w.leaders[epoch]; ok && other != n.self.ID {
		n.w.reportViolation("nodes %d and %d both lead epoch %d", other, n.self.ID, epoch)
	}
	if len(n.state) != len(n.w.committed) {
		n.w.reportViolation("node %d leads epoch %d with %d of %d records",
			n.self.ID, epoch, len(n.state), len(n.w.committed))
	}
	n.w.leaders[epoch] = n.self.ID
	n.epoch, n.leaderID, n.proposals = epoch, n.self.ID, nil
	n.leading++
}

// Following drops the pending proposals.
func (n *node) Following(_ env.Time, leader int32, _ int32, _ *env.Outbox) {
	n.epoch, n.leaderID, n.proposals = 0, leader, nil
}

// LoadSnapshot replaces the state.
func (n *node) LoadSnapshot(_ env.Time, end int64, _ int32, records iter.Seq[[]byte], _ *env.Outbox) {
	if end < n.end {
		n.w.reportViolation("node %d was given a snapshot of %d after %d", n.self.ID, end, n.end)
	}
	if n.ready {
		n.w.counts["snapshot installed"]++
	}
	n.state, n.end = nil, end
	for r := range records {
		n.state = append(n.state, string(r))
	}
	n.checkState("LoadSnapshot")
}

// Snapshot returns the state.
func (n *node) Snapshot() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for _, s := range n.state {
			if !yield([]byte(s)) {
				return
			}
		}
	}
}

// Failed checks that a voter stops only because of its disk.
func (n *node) Failed(_ env.Time, err error, _ *env.Outbox) {
	n.failure = err
	if device := (*env.IOError)(nil); !errors.As(err, &device) && !errors.Is(err, env.ErrSkipped) {
		n.w.reportViolation("node %d: %v", n.self.ID, err)
	}
}

// processEvent handles one event on a node or on the network. It returns false if there is none.
func (w *world) processEvent() bool {
	var busy []*node
	for _, n := range w.nodes {
		if n.up && (len(n.out.Effects)+len(n.pending)+len(n.completions) > 0) {
			busy = append(busy, n)
		}
	}
	if len(busy) > 0 && (len(w.inFlight) == 0 || w.rng.IntN(3) > 0) {
		n := busy[w.rng.IntN(len(busy))]
		n.runOne(w.now)
		n.drained()
		return true
	}
	if len(w.inFlight) == 0 {
		return len(busy) > 0
	}
	w.deliver()
	return true
}

// drained ends a group of events, as a host does.
func (n *node) drained() {
	n.resume(n.w.now)
	if n.ready {
		n.q.Drained(n.w.now, n.out)
	}
	n.resume(n.w.now)
}

func (w *world) deliver() {
	i := 0
	if w.faulty {
		i = w.rng.IntN(min(len(w.inFlight), 8))
	}
	l := w.inFlight[i]
	if !w.faulty || w.rng.IntN(20) > 0 { // else it is duplicated
		w.inFlight = slices.Delete(w.inFlight, i, i+1)
	}
	to := w.nodes[l.to-1]
	lost := (w.faulty && w.rng.IntN(10) == 0) || w.partitioned[[2]int32{min(l.from, l.to), max(l.from, l.to)}]
	if lost || !to.up || !to.ready {
		return
	}
	to.q.Receive(w.now, l.frame, to.out)
	to.drained()
}

// tickWith advances the time by one tick and handles up to this number of events.
func (w *world) tickWith(events int) {
	w.now.Mono += quorum.TickInterval
	w.now.Wall += int64(quorum.TickInterval / time.Millisecond)
	for _, n := range w.nodes {
		if n.up && n.ready {
			n.q.Tick(w.now, n.out)
			n.drained()
		}
	}
	for range events {
		if !w.processEvent() {
			return
		}
	}
}

const maxEvents = 20_000 // enough to handle all events of a tick

// leader returns the leader with the highest epoch, or nil.
func (w *world) leader() (l *node) {
	for _, n := range w.nodes {
		if n.up && n.ready && n.epoch > 0 && (l == nil || n.epoch > l.epoch) {
			l = n
		}
	}
	return l
}

// propose proposes records on all nodes that consider themselves the leader.
func (w *world) propose() {
	for _, n := range w.nodes {
		if !n.up || !n.ready || n.epoch == 0 || w.rng.IntN(2) == 0 {
			continue
		}
		w.proposed++
		value := fmt.Sprintf("value %d", w.proposed)
		records := [][]byte{[]byte(value)}
		for i := range w.rng.IntN(3) {
			records = append([][]byte{fmt.Appendf(nil, "%d before %s", i, value)}, records...)
		}
		end, err := n.q.Propose(w.now, records, n.out)
		switch {
		case err == nil:
			n.proposals = append(n.proposals, proposal{end, value})
		case !errors.Is(err, quorum.ErrNotLeader) && !errors.Is(err, quorum.ErrFailed) &&
			!errors.Is(err, quorum.ErrBusy):
			w.reportViolation("propose: %v", err)
		}
		n.drained()
	}
}

func (w *world) startAll() {
	for _, n := range w.nodes {
		if !n.up {
			n.start()
		}
	}
}

// tickUntil advances the time until a condition holds, and reports whether it does.
func (w *world) tickUntil(ticks int, so func() bool) bool {
	for range ticks {
		if w.err != nil || so() {
			return w.err == nil
		}
		w.tickWith(maxEvents)
	}
	return so()
}
