package partition_test

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/storage"
	simworld "odradek/sim/world"
)

// node is one broker with its replica.
type node struct {
	world
	c                  *cluster
	id                 int32
	incarnation        int   // number of its processes so far
	running            bool  // the process runs
	epoch              int64 // broker epoch
	applied            int   // number of applied entries of the controller's log
	config             storage.Config
	fetching           bool
	lostAt             int   // length of the controller's log when the disk was lost; -1: never
	seenHighWatermark  int64 // in this process
	savedHighWatermark int64 // in the last checkpoint
	saving             bool
	proposed           partition.Proposal // last proposal
	rng                *rand.Rand
}

func newNode(c *cluster, id int32, seed uint64) *node {
	n := &node{c: c, id: id, lostAt: -1, config: storage.DefaultConfig(), rng: rand.New(rand.NewPCG(seed, uint64(id)))}
	n.config.SegmentBytes, n.config.IndexInterval = 400, 100
	n.disk = simworld.NewDisk(n.rng, "d")
	return n
}

func (n *node) ready() bool { return n.running && n.p != nil && n.p.Log() != nil }

// start starts a process, which opens the log.
func (n *node) start(epoch int64) {
	n.incarnation++
	n.running = true
	n.epoch = epoch
	n.fetching = false
	n.saving = false
	n.seenHighWatermark = -1
	n.applied = 0
	n.proposed = partition.Proposal{}
	n.out, n.tasks, n.pending, n.failed = env.NewOutbox(0), env.Tasks{}, nil, map[env.OpID]bool{}
	n.p = partition.New(n.id)
	n.p.SetOwner(n, maxLag)
	o := storage.Options{Dir: "d/t-0", Config: &n.config, Owner: logOwner{n.p}, Tasks: &n.tasks, Rand: n.rng}
	n.tasks.Start(n.c.now, n.out, func(t *env.Task) error {
		l, report, err := storage.Open(t, o)
		if err != nil {
			return err
		}
		if report.HasLoss() {
			n.c.fail("node %d has lost synced records", n.id)
		}
		n.p.Attach(n.c.now, l)
		return nil
	}, func(_ env.Time, err error, _ *env.Outbox) {
		if errors.Is(err, env.ErrNoSpace) || errors.As(err, new(*env.IOError)) {
			n.c.logf("node %d cannot start: %v", n.id, err)
			n.running = false
			n.incarnation++
			n.disk.Crash()
			return
		}
		if err != nil {
			n.c.fail("node %d: %v", n.id, err)
		}
		if hw, end := n.p.HighWatermark(), n.p.Log().End(); hw < min(n.savedHighWatermark, end) {
			n.c.fail("node %d begins with high watermark %d, it had saved %d", n.id, hw, n.savedHighWatermark)
		}
	})
}

// stop ends the process. The caller decides what is left on the disk.
func (n *node) stop() {
	n.running = false
	n.incarnation++
	n.tasks.Discard()
}

// AlterPartition sends a proposal. node implements partition.Owner.
func (n *node) AlterPartition(p partition.Proposal) {
	n.c.checkProposal(n, p)
	n.c.propose(n, p)
}

func (n *node) Name() string { return fmt.Sprintf("replica %d", n.id) }
func (n *node) FetchReady()  {}

// LeaderLacksRecords is ignored: no storage is damaged in these tests.
func (n *node) LeaderLacksRecords(_, _ int32) {}

// replay applies the metadata up to an entry.
func (n *node) replay(to int) {
	if n.applied >= to {
		return
	}
	n.applied = to
	m := n.c.controller.log[to-1]
	s := m.State
	s.BrokerStatus = func(id int32) (int64, bool) { b := m.brokers[id]; return b.epoch, b.active() }
	n.c.logf("node %d replays metadata %d", n.id, to-1)
	n.p.Apply(n.c.now, s, n.out)
}

// metadata returns the metadata that the node knows.
func (n *node) metadata() metadata { return n.c.controller.log[max(n.applied, 1)-1] }

// fetch sends a fetch to the leader.
func (n *node) fetch(size int) {
	f, ok := n.p.Follower().NextFetch()
	if !ok {
		return
	}
	n.fetching = true
	incarnation, epoch := n.incarnation, n.epoch
	n.c.send(&message{text: fmt.Sprintf("fetch of %d: %+v", n.id, f), deliver: func() {
		n.c.node(f.Leader).serve(n, incarnation, epoch, f, size)
	}, lost: func() { n.handleResponse(incarnation, f, partition.Response{Err: kerr.UnknownServerError}) }})
}

// serve responds to a follower.
func (n *node) serve(to *node, incarnation int, epoch int64, f partition.Fetch, size int) {
	if !n.ready() {
		to.handleResponse(incarnation, f, partition.Response{Err: kerr.UnknownServerError})
		return
	}
	view, err := n.p.Leader().HandleFetch(n.c.now, partition.FollowerFetchRequest{
		Replica:     to.id,
		BrokerEpoch: epoch,
		LeaderEpoch: f.LeaderEpoch,
		Offset:      f.Offset,
		LastEpoch:   f.LastEpoch,
		LogStart:    f.LogStart,
	})
	r := partition.Response{
		Err:           err,
		HighWatermark: view.HighWatermark,
		LogStart:      view.LogStart,
		Diverged:      view.Diverged,
		Epoch:         view.Epoch,
		End:           view.End,
	}
	if err == nil && !view.Diverged {
		n.c.checkFetch(n, to.id, epoch, f.LeaderEpoch)
	}
	reply := func() {
		n.c.send(&message{
			text: fmt.Sprintf(
				"response of %d to %d (%d of epoch %d): error %v, high %d, diverged %v %d %d, %d bytes",
				n.id, to.id, f.Offset, f.LeaderEpoch, r.Err, r.HighWatermark, r.Diverged, r.Epoch,
				r.End, len(r.Records)),
			deliver: func() { to.handleResponse(incarnation, f, r) },
			lost:    func() { to.handleResponse(incarnation, f, partition.Response{Err: kerr.UnknownServerError}) },
		})
	}
	if err != nil || view.Diverged {
		reply()
		return
	}
	n.read(f.Offset, size, view.Limit, func(b []byte, err error) { r.Records, r.Err = b, err; reply() })
}

// read reads the log as a fetch does.
func (n *node) read(from int64, size int, limit int64, done func([]byte, error)) {
	slice, ok, err := n.p.Log().Reader().Read(from, size, limit, true)
	if (ok && n.c.draw(3, "slow") > 0) || err != nil {
		b, err2 := n.bytes(slice)
		done(b, errors.Join(err, err2))
		return
	}
	n.tasks.Start(n.c.now, n.out, func(t *env.Task) error {
		slice, err = n.p.Log().Reader().ReadSlow(t, from, size, limit, true)
		return nil
	}, func(env.Time, error, *env.Outbox) {
		b, err2 := n.bytes(slice)
		done(b, errors.Join(err, err2))
	})
}

func (n *node) bytes(s storage.Slice) (all []byte, err error) {
	for _, p := range s.Parts {
		done := n.disk.Do(&env.Disk{Kind: env.Read, File: p.File, Off: p.Off, Len: p.Len})
		all, err = append(all, done.Data...), done.Err
	}
	return all, err
}

// handleResponse handles a response, if the process that sent the fetch still runs.
func (n *node) handleResponse(incarnation int, f partition.Fetch, r partition.Response) {
	if n.incarnation != incarnation || !n.ready() {
		return
	}
	n.fetching = false
	err := n.p.Follower().HandleResponse(n.c.now, f, r, n.out)
	switch {
	case err == partition.ErrStaleResponse:
		n.c.coverage["stale response"]++
	case r.Diverged:
		n.c.coverage["truncated"]++
	case r.Err == kerr.OffsetOutOfRange:
		n.c.coverage["began anew"]++
	}
	m := n.metadata()
	if f.LeaderEpoch != m.LeaderEpoch && !n.c.skipMessageChecks && err != partition.ErrStaleResponse {
		n.c.fail("node %d takes a response for leader epoch %d, it is in %d", n.id, f.LeaderEpoch, m.LeaderEpoch)
	}
	if err != nil {
		n.c.logf("node %d: %v", n.id, err)
	}
}

// save writes a checkpoint of the log, or of its high watermark only.
func (n *node) save(job func(*env.Task) error) {
	if n.saving {
		return
	}
	n.saving = true
	incarnation, hw := n.incarnation, n.p.HighWatermark()
	n.tasks.Start(n.c.now, n.out, job, func(_ env.Time, err error, _ *env.Outbox) {
		if n.incarnation != incarnation {
			return
		}
		n.saving = false
		if err == nil && n.p.Log().End() > n.p.Log().Start() {
			n.savedHighWatermark = max(hw, 0)
		}
	})
}
