package journal

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"odradek/node/assert"
	"odradek/node/env"
	"odradek/node/record"
)

// Journal makes small appends to many logs of one log directory durable by a single sync. Each
// shard has one per directory.
//
//	log --Enqueue--.                                  .-- ok -----> Durable of each log advances
//	log --Enqueue--+-- Drained --> one frame: write, --+
//	log --Enqueue--'               then sync          '-- failed -> each log stops, OnFailure
//
// Records are written to their segments as well, through the page cache. The file has two halves,
// used in turn: before a half is used again, the segments with its records are synced. One frame
// is in flight at a time; records that arrive meanwhile go into the next one. If there is no room,
// or the file is not created yet, segments are synced directly.
//
// Invariant: durableNeededSeq <= neededSeq <= syncedSeq+1 <= nextSeq.
type Journal struct {
	opts             Options
	state            state
	id               uint64
	file             env.FileID
	halves           [2]half
	end              int64  // position in the file after both halves
	spareArea        area   // zeros after the halves; replaces the next half that is free
	growing          bool   // spareArea is being written
	activeHalf       int    // index of the half that frames are written to
	nextSeq          uint64 // sequence number of the next frame
	syncedSeq        uint64 // of the last durable frame
	neededSeq        uint64 // of the first frame with records that are not synced in their segments
	durableNeededSeq uint64 // neededSeq as recorded in the last durable frame
	writing          bool   // a frame is in flight
	reservations     int    // tasks that wait to write a frame
	tasks            int    // running tasks that use the file
	waiting          []*Member
	unnoted          []*Member  // logs that get a note in the next frame
	listedSeq        uint64     // syncedSeq as last returned by ManifestUpdate
	frameLogs        []frameLog // the logs whose records are in the frame in flight
	frameBuf         []byte     // the bytes of the frame in flight
	frameOps         [2]frameOp
	drainBuf         []*Member // reused by Drained
}

// Options say where a journal is and how large.
type Options struct {
	Dir             string   // the log directory
	ID              env.UUID // of the directory, from meta.properties
	Shard           int      // whose logs use the journal
	MaxBytes        int64    // largest size of the file
	DirectSyncBytes int64    // a log with this many bytes to sync has its segment synced instead
	HasSuffix       bool     // the usual name of the file may be that of a partition's directory
	Tasks           *env.Tasks
	Rand            *rand.Rand

	// OnFailure is called after a failed write or sync. The log directory has to go offline.
	OnFailure func(now env.Time, err error, out *env.Outbox)

	// UpdateManifest makes an entry of the manifest durable, or returns env.ErrNoSpace. It is called
	// before the journal is used, so that its disappearance is noticed, and before its file is
	// removed. nil: there is no manifest.
	UpdateManifest func(t *env.Task, entry []byte) error
}

// state says whether the journal's file can be used.
type state uint8

const (
	stateAbsent state = iota // there is no file
	stateCreating
	stateReady
	stateFailed // a write or a sync has failed
	stateClosed
)

// frameLog says which records of a log are in the frame in flight.
type frameLog struct {
	member     *Member
	offsets    record.Range
	generation int
}

// isCurrent reports whether the log has neither failed nor been truncated since the frame was written.
func (f frameLog) isCurrent() bool { return f.generation == f.member.log.State().Generation }

// New returns a journal without a file. Create creates the file.
func New(o Options) *Journal { return &Journal{opts: o} }

// Drained is called after each batch of events, after Drained of the logs. It writes the new
// records of all enqueued logs in one frame and syncs it. Logs with too many bytes for the journal
// do not wait for a frame in flight: their segments are synced at once.
func (j *Journal) Drained(now env.Time, out *env.Outbox) {
	busy := j.writing || j.reservations > 0
	logs, next := j.drainBuf[:0], j.waiting[:0]
	for _, m := range j.waiting {
		switch needsSync := m.needsSync(); {
		case needsSync && busy && m.fitsJournal():
			next = append(next, m)
			continue
		case needsSync:
			logs = append(logs, m)
		}
		m.queued = false
	}
	clear(j.waiting[len(next):])
	j.waiting, j.drainBuf = next, logs
	j.persist(now, logs, busy, out)
	clear(logs)
}

// persist makes the new records of logs durable: by a frame, or by syncs of their segments while
// another frame is in flight.
func (j *Journal) persist(now env.Time, logs []*Member, busy bool, out *env.Outbox) {
	switch {
	case len(logs) == 0 && (busy || (!j.needsStatusFrame() && len(j.unnoted) == 0)):
	case j.state == stateFailed:
		for _, m := range logs {
			m.log.Fail(now, errFailed, out)
		}
	case j.state == stateReady && !busy:
		j.writeFrame(now, logs, out)
	default:
		for _, m := range logs {
			m.syncDirectly(now, out)
		}
	}
}

var errFailed = errors.New("the journal of the log directory has failed")

// writeFrame writes a frame with the new records of all logs that fit, and syncs the segments of
// the others.
func (j *Journal) writeFrame(now env.Time, logs []*Member, out *env.Outbox) {
	j.switchIfFull(now, j.frameSizeOf(logs), out)
	room := j.freeBytes()
	j.beginFrame()
	for _, m := range logs {
		size := m.frameSize()
		if !m.fitsJournal() || size > room {
			m.syncDirectly(now, out)
			continue
		}
		room -= size
		j.addLog(now, m)
	}
	j.addNotes()
	if len(j.frameBuf) > frameHeader || j.needsStatusFrame() {
		j.submitFrame(out)
	}
}

// frameSizeOf returns the size of a frame with the new records of all of these logs.
func (j *Journal) frameSizeOf(logs []*Member) (size int64) {
	for _, m := range logs {
		if m.fitsJournal() {
			size += m.frameSize()
		}
	}
	return size
}

// beginFrame begins the next frame in frameBuf, with its header and without entries.
func (j *Journal) beginFrame() {
	j.frameLogs = j.frameLogs[:0]
	j.assertSequence()
	j.frameBuf = frame{id: j.id, seq: j.nextSeq, synced: j.syncedSeq, needed: j.neededSeq}.appendHead(j.frameBuf[:0])
}

// assertSequence is called before a frame is written. A frame that names a later one as needed would let recovery
// skip records that are in no segment.
func (j *Journal) assertSequence() {
	if j.durableNeededSeq > j.neededSeq || j.neededSeq > j.syncedSeq+1 || j.syncedSeq >= j.nextSeq {
		assert.Failf("%s: the sequence numbers of the journal do not ascend: needed %d and %d, synced %d, next %d",
			j.opts.Dir, j.durableNeededSeq, j.neededSeq, j.syncedSeq, j.nextSeq)
	}
}

// addLog adds the new records of a log to the frame.
func (j *Journal) addLog(now env.Time, m *Member) {
	log, first := m.log.State(), m.pending[0]
	j.frameBuf = entry{
		kind: entryBatches, name: m.name, topicID: m.topicID, durable: log.Durable,
		offset: first.BaseOffset(), epoch: first.PartitionLeaderEpoch(),
	}.appendHead(j.frameBuf, int(m.pendingBytes))
	for _, b := range m.pending {
		j.frameBuf = append(j.frameBuf, b...)
	}
	j.frameLogs = append(j.frameLogs, frameLog{m, record.Range{From: first.BaseOffset(), To: log.End}, log.Generation})
	j.trackLog(m, log.End)
	m.syncRequested = log.End
	m.ClearPending()
	m.log.Journaled(now)
}

// submitFrame emits the write and the sync of the frame.
func (j *Journal) submitFrame(out *env.Outbox) {
	j.writing = true
	written, synced := &j.frameOps[0], &j.frameOps[1]
	*written = frameOp{journal: j, op: j.finishFrame()}
	*synced = frameOp{journal: j, isSync: true, op: env.Disk{Kind: env.Sync, File: j.file}}
	written.op.OnDone, synced.op.OnDone = written, synced
	out.DiskPtr(&written.op)
	out.DiskPtr(&synced.op)
}

// finishFrame completes the frame and returns its write.
func (j *Journal) finishFrame() env.Disk {
	sealFrame(j.frameBuf)
	h := &j.halves[j.activeHalf]
	at := h.nextFrame
	h.nextFrame += int64(len(j.frameBuf))
	j.nextSeq++
	return env.Disk{Kind: env.Write, File: j.file, Off: at, Data: j.frameBuf}
}

// frameOp completes the write of a frame, or its sync.
type frameOp struct {
	journal *Journal
	isSync  bool
	op      env.Disk // kept here to save an allocation
}

// Completed advances Durable of all logs in the frame once it is synced.
func (f *frameOp) Completed(now env.Time, done *env.DiskDone, out *env.Outbox) {
	j := f.journal
	if done.Err != nil {
		j.fail(now, done.Err, out)
	}
	if !f.isSync {
		return
	}
	j.writing = false
	if j.state == stateFailed {
		return
	}
	j.frameSynced()
	for _, i := range j.frameLogs {
		if i.isCurrent() {
			i.member.addDurable(i.offsets)
			i.member.log.Advance(now, out)
		}
	}
}

// frameSynced updates the sequence numbers after the sync of a frame.
func (j *Journal) frameSynced() {
	j.syncedSeq = j.nextSeq - 1
	j.durableNeededSeq = be.Uint64(j.frameBuf[36:])
	j.freeHalf()
}

// Stop ends the use of the journal, because its directory is offline.
func (j *Journal) Stop() { j.state = stateFailed }

// fail stops the journal for good and reports the error to its logs. After a failed sync the page
// cache may silently have lost older frames too.
func (j *Journal) fail(now env.Time, err error, out *env.Outbox) {
	if errors.Is(err, env.ErrCancelled) || j.state == stateFailed {
		return
	}
	j.state = stateFailed
	// The cause is not wrapped, so that a full disk stops the logs too: the file's blocks were allocated before.
	err = fmt.Errorf("journal of %s: %v", j.opts.Dir, err)
	for _, i := range j.frameLogs {
		if i.isCurrent() {
			i.member.log.Fail(now, err, out)
		}
	}
	j.opts.OnFailure(now, err, out)
}
