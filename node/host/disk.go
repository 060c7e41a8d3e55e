package host

import (
	"sync"
	"time"

	"odradek/node/env"
)

// disk carries out the disk operations of one machine. Each open file has a queue of operations,
// from which one worker at a time takes. An operation on a path has a queue of its own.
//
//	submit --> opQueue: [write][write][sync] <-- a worker takes the first operation (with consecutive
//	           opQueue: [read]                   writes), puts DiskDone into the mailbox, and continues
//	           opQueue: [rename, After 7] ..
//	                      `-- blocked until operation 7 is complete
//
// Each log directory has workers of its own (see workerPool).
type disk struct {
	mailbox    *mailbox
	maxWorkers int           // of each pool
	pools      []*workerPool // the first one is for paths outside of all log directories

	mu       sync.Mutex
	queues   map[env.FileID]*opQueue
	pending  map[env.OpID]*job // submitted and not complete
	failures failedOps
	workers  int           // of all pools
	jobs     env.Slab[job] // for writes and syncs, see newJob
	stopped  bool
	idle     chan struct{} // closed when the disk is stopped and no worker is left
}

// newDisk returns a disk for some log directories. fs is for all other paths.
func newDisk(fs FileSystem, mailbox *mailbox, workers int, dirs ...*logDir) *disk {
	d := &disk{
		mailbox: mailbox, maxWorkers: workers,
		queues: map[env.FileID]*opQueue{}, pending: map[env.OpID]*job{}, idle: make(chan struct{}),
	}
	for _, dir := range append([]*logDir{{fs: fs}}, dirs...) {
		p := &workerPool{dir: dir}
		p.startWorker, p.hasWork.L = func() { d.work(p) }, &d.mu
		d.pools = append(d.pools, p)
	}
	return d
}

// submit queues an operation. DiskDone reports its completion.
func (d *disk) submit(op *env.Disk) {
	if op.Kind == env.Nop && op.After == 0 {
		done := completion(op)
		d.mailbox.put(&done)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	j := d.newJob(op.Kind)
	j.done = completion(op)
	l := d.queueOf(op)
	if op.Lazy && l.bufferLazily(op) {
		j.done.N = len(op.Data)
		d.mailbox.put(&j.done)
		return
	}
	j.op, d.pending[op.Op] = op, j
	l.push(j)
	if !l.active {
		d.advance(l)
	}
}

// newJob allocates jobs in groups, except for those whose result may be large.
func (d *disk) newJob(kind env.DiskKind) *job {
	if kind != env.Write && kind != env.Sync {
		return new(job)
	}
	return d.jobs.New()
}

// queueOf returns the queue for an operation.
func (d *disk) queueOf(op *env.Disk) *opQueue {
	if isPathOperation(op.Kind) {
		return &opQueue{path: op.Path, pool: d.poolOf(op.Path)}
	}
	l := d.queues[op.File]
	if l == nil {
		l = &opQueue{id: op.File, path: op.Path, pool: d.poolOf(op.Path)}
		d.queues[op.File] = l
	}
	return l
}

// isPathOperation reports whether an operation refers to a path and not to an open file.
func isPathOperation(k env.DiskKind) bool {
	switch k {
	case env.Nop, env.SyncDir, env.Mkdir, env.Rename, env.Remove, env.List, env.FreeSpace:
		return true
	}
	return false
}

// advance looks at the first operation of a queue. The queue becomes ready, or is blocked until
// another operation is complete.
func (d *disk) advance(l *opQueue) {
	l.active = l.head != nil && !d.stopped
	if !l.active {
		d.dropQueue(l)
		return
	}
	if blocker := d.pending[l.head.op.After]; blocker != nil {
		blocker.blocked = append(blocker.blocked, l)
		return
	}
	l.pool.ready.push(l)
	d.wakeWorker(l.pool)
}

// dropQueue removes the queue of a file that is not open. A later operation on it fails with
// ErrNoFile.
func (d *disk) dropQueue(l *opQueue) {
	if l.file == nil && d.queues[l.id] == l {
		delete(d.queues, l.id)
	}
}

// finish removes an operation that is complete, and unblocks those that waited for it.
func (d *disk) finish(j *job, op env.OpID, hasFailed bool) {
	delete(d.pending, op)
	if hasFailed {
		d.failures.add(op)
	}
	j.op = nil // frees its data; other jobs of the same Slab may still be in use
	for _, l := range j.blocked {
		d.advance(l)
	}
}

// pin keeps a file open until unpin is called. It returns nil if the file is not open, or must not be read.
func (d *disk) pin(id env.FileID) *openFile {
	d.mu.Lock()
	defer d.mu.Unlock()
	l := d.queues[id]
	if l == nil || l.file == nil || l.pool.dir.isAbandoned.Load() {
		return nil
	}
	l.file.refs.Add(1)
	return l.file
}

// stop drops queued operations, waits for running ones, and closes all files. It returns false if
// one does not return in time. It does not wait for abandoned directories, and leaves their files open.
func (d *disk) stop(timeout time.Duration) bool {
	d.mu.Lock()
	d.stopped = true
	for _, p := range d.pools {
		p.hasWork.Broadcast()
	}
	if d.workers == 0 {
		close(d.idle)
	}
	d.mu.Unlock()
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-d.idle:
	case <-timer.C:
		return false
	}
	return returnsWithin(timeout, d.closeFiles)
}

// closeFiles closes the files of a disk that is stopped.
func (d *disk) closeFiles() {
	for _, p := range d.pools {
		p.lazyFiles.stop()
	}
	for _, l := range d.queues {
		if !l.pool.dir.isAbandoned.Load() && l.file != nil {
			_ = l.file.unpin() // unsynced data was never acknowledged
		}
	}
}
