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
// Workers are started when a queue is ready. When none is, they end, except for maxWaitingWorkers.
type disk struct {
	fs         FileSystem // carries out the operations
	mailbox    *mailbox
	maxWorkers int
	lazyFiles  lazyFiles

	mu          sync.Mutex
	queues      map[env.FileID]*opQueue
	pending     map[env.OpID]*job // submitted and not complete
	failures    failedOps
	ready       readyQueues
	workers     int
	waiting     int // workers that wait for hasWork, and were not signalled yet
	hasWork     sync.Cond
	freeBatches []*opBatch    // from workers that have ended
	jobs        env.Slab[job] // for writes and syncs, see newJob
	startWorker func()        // the method work; stored, so that starting a worker does not allocate
	stopped     bool
	idle        chan struct{} // closed when the disk is stopped and no worker is left
}

func newDisk(fs FileSystem, mailbox *mailbox, workers int) *disk {
	d := &disk{
		fs: fs, mailbox: mailbox, maxWorkers: workers,
		queues: map[env.FileID]*opQueue{}, pending: map[env.OpID]*job{}, idle: make(chan struct{}),
	}
	d.startWorker, d.hasWork.L = d.work, &d.mu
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
		return &opQueue{path: op.Path}
	}
	l := d.queues[op.File]
	if l == nil {
		l = &opQueue{id: op.File}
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
	d.ready.push(l)
	if d.waiting > 0 {
		d.waiting--
		d.hasWork.Signal()
	} else if d.workers < d.maxWorkers {
		d.workers++
		go d.startWorker()
	}
}

// dropQueue removes the queue of a file that is not open. A later operation on it fails with
// ErrNoFile.
func (d *disk) dropQueue(l *opQueue) {
	if l.file == nil && d.queues[l.id] == l {
		delete(d.queues, l.id)
	}
}

// work is the goroutine of a worker. Completions are put into the mailbox before the operations
// that they block may start, so that they arrive in order.
func (d *disk) work() {
	d.mu.Lock()
	r := d.takeBatch()
	for l := d.nextQueue(); l != nil; l = d.nextQueue() {
		r.take(l, d)
		d.mu.Unlock()
		r.perform(d)
		d.mailbox.put(r.events...)
		d.mu.Lock()
		d.finish(r)
		r.reset()
		d.advance(l)
	}
	d.freeBatches = append(d.freeBatches, r)
	d.workers--
	if d.stopped && d.workers == 0 {
		close(d.idle)
	}
	d.mu.Unlock()
}

// maxWaitingWorkers is the number of workers that are kept without work. A new goroutine has to grow
// its stack twice for a write, which took 4 % of the CPU time with small batches.
const maxWaitingWorkers = 8

// nextQueue waits for a ready queue. It returns nil if the worker has to end.
func (d *disk) nextQueue() *opQueue {
	for !d.stopped {
		if l := d.ready.pop(); l != nil || d.waiting == maxWaitingWorkers {
			return l
		}
		d.waiting++
		d.hasWork.Wait()
	}
	return nil
}

// takeBatch returns a batch that can be reused, or a new one.
func (d *disk) takeBatch() *opBatch {
	last := len(d.freeBatches) - 1
	if last < 0 {
		return new(opBatch)
	}
	r := d.freeBatches[last]
	d.freeBatches = d.freeBatches[:last]
	return r
}

// finish removes the operations of a batch and unblocks those that waited for them.
func (d *disk) finish(r *opBatch) {
	for i, j := range r.jobs {
		op := r.dones[i].Op // j.op belongs to the machine again
		delete(d.pending, op)
		if r.dones[i].Err != nil {
			d.failures.add(op)
		}
		j.op = nil // frees its data; other jobs of the same Slab may still be in use
		for _, l := range j.blocked {
			d.advance(l)
		}
	}
}

// pin keeps a file open until unpin is called. It returns nil if the file is not open.
func (d *disk) pin(id env.FileID) *openFile {
	d.mu.Lock()
	defer d.mu.Unlock()
	l := d.queues[id]
	if l == nil || l.file == nil {
		return nil
	}
	l.file.refs.Add(1)
	return l.file
}

// stop drops queued operations, waits for running ones, and closes all files. It returns false if
// one does not return in time.
func (d *disk) stop(timeout time.Duration) bool {
	d.mu.Lock()
	d.stopped = true
	d.hasWork.Broadcast()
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
	d.lazyFiles.stop()
	for _, l := range d.queues {
		if l.file != nil {
			_ = l.file.unpin() // unsynced data was never acknowledged
		}
	}
	return true
}
