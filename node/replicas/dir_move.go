package replicas

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
	"odradek/node/wire"
)

// A replica moves to another log directory of its node as a copy of its files. It keeps its role and its leader epoch:
//
//	copy while it serves -> requests wait -> close -> complete the copy -> AssignReplicasToDirs
//	                                                                               |
//	     requests continue <- open <- delete the other copy <- metadata replayed <-'
//
// The metadata decide which copy counts. While they can change, both copies are complete and durable, and neither
// is written. So a crash or the failure of one disk loses nothing. dir_move_switch.go has the part during which
// requests wait.

const (
	maxParallelMoves = 4                     // of a shard
	maxSwitchBytes   = 4 << 20               // are left to copy when requests begin to wait
	movePause        = 50 * time.Millisecond // before a move checks again whether it can go on
)

// Reasons why a move ends early.
var (
	errMoveCancelled = errors.New("the move was cancelled")
	errReplicaEnded  = errors.New("the replica has failed or was removed")
)

// mover runs the moves of a shard's replicas, a few at a time.
type mover struct {
	shard    *shard
	replicas *replicaTable
	dirs     *logDirs
	throttle throttle
	queue    []*dirMove
	running  int
}

// moveStatus is what the mover knows about a replica. A move that is not the wanted one is cancelled.
type moveStatus struct {
	wanted        *dirMove // nil: the replica stays where it is
	isRunning     bool     // a move uses the files; it may be a cancelled one
	defersUploads bool     // the copy has caught up, and waits for the end of a tieringJob
	isOverdue     bool     // with jobSwitchDir: requests are refused instead of waiting
}

// dirMove is one move of a replica.
type dirMove struct {
	logdir.Move
	mover *mover
	r     *Replica
	t     *env.Task     // nil: it has not started
	copy  *storage.Copy // nil: nothing is copied yet

	isQueued bool // its work directory is created, and it was added to the queue
}

// resume continues a move of an earlier process. It must be called before the log is opened.
func (x *mover) resume(r *Replica, found logdir.Move) {
	m := &dirMove{Move: found, mover: x, r: r}
	r.moving.wanted = m
	if m.Unused == nil {
		x.enqueue(m)
		return
	}
	m.holdRequests()
	x.start(m)
}

// enqueue starts a move when its turn has come.
func (x *mover) enqueue(m *dirMove) {
	m.isQueued = true
	x.queue = append(x.queue, m)
	x.shard.SetTimer(x, 0)
}

// Fired starts queued moves, as many as may run.
func (x *mover) Fired() {
	for x.running < cmp.Or(x.shard.Out.Knobs.ParallelMoves, maxParallelMoves) && len(x.queue) > 0 {
		m := x.queue[0]
		x.queue[0], x.queue = nil, x.queue[1:]
		if m.t == nil {
			x.start(m)
		}
	}
}

// cancel ends the wanted move of a replica, if it has one. A queued move does not wait for its turn to clean up: a
// restart would continue it.
func (x *mover) cancel(r *Replica) {
	m := r.moving.wanted
	r.moving.wanted = nil
	if m != nil && m.isQueued && m.t == nil {
		x.start(m)
	}
}

func (x *mover) start(m *dirMove) {
	x.running++
	x.shard.Start(m.run, func(error) {
		x.running--
		x.shard.SetTimer(x, 0)
	})
}

// run carries out the move, and removes its work directory unless the node stops.
func (m *dirMove) run(t *env.Task) error {
	m.t = t
	status := &m.r.moving
	if err := t.Await(func() bool { return !status.isRunning }); err != nil {
		return err
	}
	status.isRunning = true
	err := m.move()
	if errors.Is(err, env.ErrCancelled) || m.mover.shard.stopping {
		return err
	}
	m.report(err)
	status.defersUploads = false
	if status.wanted == m {
		status.wanted = nil
	}
	if !m.mover.dirs.isUnusable(m.To) {
		remove := env.Disk{Kind: env.Remove, Path: m.WorkDir}
		m.checkCleanup(m.To, diskio.DoInOrder(t, remove, env.Disk{Kind: env.SyncDir, Path: m.To.Path}))
	}
	status.isRunning = false
	return nil
}

// move returns when the replica is in the new directory, or with the reason why it stays.
func (m *dirMove) move() error {
	if m.Unused != nil {
		if err := m.resolveInterrupted(); err != nil {
			return err
		}
	}
	if m.r.files.dir == m.To {
		return nil
	}
	if err := m.beginCopy(); err != nil {
		return err
	}
	for {
		if err := m.catchUp(); err != nil {
			return err
		}
		if err := m.switchDir(); !errors.Is(err, storage.ErrBusy) {
			return err
		}
		if err := m.mover.shard.Sleep(m.t, maxHoldTime); err != nil {
			return err
		}
	}
}

// check returns why the move cannot go on, or nil.
func (m *dirMove) check() error {
	switch {
	case m.mover.shard.stopping:
		return env.ErrCancelled
	case m.r.moving.wanted != m:
		return errMoveCancelled
	case !m.r.state.isInService():
		return errReplicaEnded
	}
	return m.checkTarget()
}

// checkTarget returns why the new directory cannot take the replica, or nil.
func (m *dirMove) checkTarget() error {
	switch dirs := m.mover.dirs; {
	case dirs.isUnusable(m.To):
		return fmt.Errorf("%s: %w", m.To.Path, errOffline)
	case dirs.isFull(m.To.Path):
		return fmt.Errorf("%s: %w", m.To.Path, env.ErrNoSpace)
	}
	return nil
}

// await waits for a condition, unless the move cannot go on.
func (m *dirMove) await(condition func() bool) error {
	if err := m.t.Await(func() bool { return m.check() != nil || condition() }); err != nil {
		return err
	}
	return m.check()
}

// beginCopy opens the log, which then stays open. It waits for the journals of earlier processes in both directories.
func (m *dirMove) beginCopy() error {
	r, s := m.r, m.r.s
	err := m.await(func() bool {
		return s.shard.isRegistered() && s.journals.old[r.files.dir.Path] == nil && s.journals.old[m.To.Path] == nil
	})
	if err != nil {
		return err
	}
	s.loader.reopen(r)
	if err := m.await(r.isReady); err != nil {
		return err
	}
	m.copy, err = r.log.NewCopy(m.t, path.Join(m.WorkDir, m.Name))
	return err
}

// catchUp copies until little is left, and the switch can begin.
func (m *dirMove) catchUp() error {
	r := m.r
	for {
		hasCopied, left := false, m.copy.BytesLeft()
		if err := m.checkSpace(left); err != nil {
			return err
		}
		err := m.copy.CatchUp(m.t, func(bytes int) error {
			hasCopied, left = true, left-int64(bytes)
			if err := m.limitRate(bytes); err != nil {
				return err
			}
			return m.checkSpace(left)
		})
		if err := cmp.Or(err, m.check()); err != nil {
			return err
		}
		isPossible := m.isLogIntact() && m.pingController()
		if err := m.check(); err != nil {
			return err
		}
		isBehind := hasCopied && m.copy.BytesLeft() > maxSwitchBytes
		r.moving.defersUploads = isPossible && !isBehind
		switch {
		case isBehind:
			continue
		case isPossible && !r.jobs.has(jobTiering):
			return nil
		}
		if err := m.mover.shard.Sleep(m.t, movePause); err != nil {
			return err
		}
	}
}

// checkSpace is check, and also fails if the bytes that are left to copy would fill the new disk: its other partitions
// would take no records then. Producers and other moves use the same space, so it precedes each write.
func (m *dirMove) checkSpace(left int64) error {
	needed := max(left, 0) + m.mover.shard.staticConfig.Int(config.OdradekReserveBytes)/2 // see logdir.Space
	free := m.t.Do(env.Disk{Kind: env.FreeSpace, Path: m.To.Path})
	if err := m.check(); err != nil {
		return err
	}
	if free.Err == nil && free.Size < needed { // the writes report a disk that has failed
		return fmt.Errorf("too little space: %d bytes are needed, and %d are free", needed, free.Size)
	}
	return nil
}

// limitRate applies replica.alter.log.dirs.io.max.bytes.per.second.
func (m *dirMove) limitRate(bytes int) error {
	m.mover.throttle.count(bytes)
	for m.mover.throttle.isExceeded() && m.check() == nil {
		if err := m.mover.shard.Sleep(m.t, movePause); err != nil {
			return err
		}
	}
	return m.check()
}

// isLogIntact reports whether the log is where the metadata have it, and is neither being checked nor restored.
func (m *dirMove) isLogIntact() bool {
	r, p := m.r, m.r.partition
	awaitsRepair := len(r.log.DamagedRanges()) > 0 && len(p.State().Replicas) > 1
	lacksRecords := awaitsRepair || p.Loss().IsPending() || p.Loss().IsFlagged() || p.NeedsRestore()
	isUnchecked := r.jobs.has(jobRepair|jobVerify) || r.log.HasUncheckedSizes() || r.log.StateIncomplete()
	return !lacksRecords && !isUnchecked && m.mover.dirs.isAssigned(r.key, r.files.dir)
}

// pingController reports whether the active controller accepts assignments. Without it a switch could not end.
func (m *dirMove) pingController() bool {
	hasEnded, isAccepted := false, false
	m.mover.shard.sendToController(kmsg.NewPtrAssignReplicasToDirsRequest(), func(resp kmsg.Response) {
		hasEnded, isAccepted = true, resp != nil && wire.ErrorCode(resp) == 0
	})
	return m.await(func() bool { return hasEnded }) == nil && isAccepted
}

// report logs the result of the move. The new directory goes offline if its disk has failed.
func (m *dirMove) report(err error) {
	out := m.t.Out()
	switch {
	case err == nil:
		out.LogLimited(env.Info, "partition %s was moved to %s", m.Name, m.To.Path)
	case errors.Is(err, errMoveCancelled):
		out.LogLimited(env.Info, "%s: its move to %s was cancelled", m.r.Path(), m.To.Path)
	default:
		out.LogLimited(env.Warn, "%s is not moved to %s: %v. If the move is still needed, remove the cause and "+
			"request it again", m.r.Path(), m.To.Path, err)
	}
	if errors.Is(err, storage.ErrCopyTarget) && diskio.IsDeviceError(err) {
		m.mover.shard.reportDir(m.To, err)
	}
}

// checkCleanup handles the result of removing files that the move has left in a log directory.
func (m *dirMove) checkCleanup(d *logdir.Dir, err error) {
	if err == nil || errors.Is(err, env.ErrCancelled) {
		return
	}
	m.t.Out().Logf(env.Warn, "an unused copy of %s stays in %s until the next start: %v", m.Name, d.Path, err)
	if diskio.IsDeviceError(err) {
		m.mover.shard.reportDir(d, err)
	}
}
