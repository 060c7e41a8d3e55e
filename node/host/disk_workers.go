package host

import (
	"path"
	"slices"
	"sync"

	"odradek/node/env"
)

// workerPool has the workers of one machine for one directory, so that a disk that hangs occupies only its own.
// Workers are started when a queue is ready. When none is, they end, except for maxWaitingWorkers.
type workerPool struct {
	dir         *logDir
	lazyFiles   lazyFiles
	startWorker func() // stored, so that starting a worker does not allocate

	// Protected by disk.mu:
	ready       readyQueues
	workers     int
	waiting     int // workers that wait for hasWork, and were not signalled yet
	hasWork     sync.Cond
	batches     []*opBatch // of all workers, and the free ones
	freeBatches []*opBatch // from workers that have ended
}

// maxWaitingWorkers is the number of workers that are kept without work. A new goroutine has to grow
// its stack twice for a write, which took 4 % of the CPU time with small batches.
const maxWaitingWorkers = 8

// poolOf returns the pool of the innermost directory that contains a path.
func (d *disk) poolOf(name string) *workerPool {
	name, found := path.Clean(name), d.pools[0]
	for _, p := range d.pools[1:] {
		if len(p.dir.path) > len(found.dir.path) && isInside(name, p.dir.path) {
			found = p
		}
	}
	return found
}

// wakeWorker finds a worker for a queue that has become ready, unless all are busy.
func (d *disk) wakeWorker(p *workerPool) {
	if p.waiting > 0 {
		p.waiting--
		p.hasWork.Signal()
	} else if p.workers < d.maxWorkers {
		p.workers++
		d.workers++
		go p.startWorker()
	}
}

// work is the goroutine of a worker. Completions are put into the mailbox before the operations
// that they block may start, so that they arrive in order.
func (d *disk) work(p *workerPool) {
	d.mu.Lock()
	r := p.takeBatch()
	for l := d.nextQueue(p); l != nil; l = d.nextQueue(p) {
		r.take(l, d)
		d.mu.Unlock()
		r.perform(d)
		if !r.isRunning.CompareAndSwap(true, false) {
			p.dir.lateCalls.Add(-1)
			return // abandon has completed the operations, and has replaced this worker
		}
		d.mailbox.put(r.events...)
		d.mu.Lock()
		for i, j := range r.jobs {
			d.finish(j, r.ops[i].Op, r.dones[i].Err != nil)
		}
		r.reset()
		d.advance(l)
	}
	p.freeBatches = append(p.freeBatches, r)
	p.workers--
	d.workers--
	if d.stopped && d.workers == 0 {
		close(d.idle)
	}
	d.mu.Unlock()
}

// nextQueue waits for a ready queue. It returns nil if the worker has to end.
func (d *disk) nextQueue(p *workerPool) *opQueue {
	for !d.stopped {
		if l := p.ready.pop(); l != nil || p.waiting == maxWaitingWorkers {
			return l
		}
		p.waiting++
		p.hasWork.Wait()
	}
	return nil
}

// takeBatch returns a batch that can be reused, or a new one.
func (p *workerPool) takeBatch() *opBatch {
	last := len(p.freeBatches) - 1
	if last < 0 {
		r := new(opBatch)
		p.batches = append(p.batches, r)
		return r
	}
	r := p.freeBatches[last]
	p.freeBatches = p.freeBatches[:last]
	return r
}

// poolFor returns the pool of a directory.
func (d *disk) poolFor(dir *logDir) *workerPool {
	return d.pools[slices.IndexFunc(d.pools, func(p *workerPool) bool { return p.dir == dir })]
}

// isBusy reports whether an operation is running in a directory.
func (d *disk) isBusy(dir *logDir) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(d.poolFor(dir).batches, func(r *opBatch) bool { return r.isRunning.Load() })
}

// checkStall reports whether this call and the stallChecks before it have found the same operation running in a
// directory. A removal does not count: that of a large partition may take minutes.
func (d *disk) checkStall(dir *logDir) (isStalled bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, r := range d.poolFor(dir).batches {
		if r.isRunning.Load() && r.ops[0].Kind != env.Remove {
			r.checks++
			isStalled = isStalled || r.checks > stallChecks
		}
	}
	return isStalled
}

// abandon completes the running operations in a directory that is abandoned. Their workers are replaced by new ones,
// which fail the queued operations without a call.
func (d *disk) abandon(dir *logDir) {
	d.mu.Lock()
	defer d.mu.Unlock()
	p := d.poolFor(dir)
	for _, r := range p.batches {
		dir.lateCalls.Add(1) // before the worker can subtract it
		if !r.isRunning.CompareAndSwap(true, false) {
			dir.lateCalls.Add(-1)
			continue
		}
		p.workers--
		d.workers--
		for i, j := range r.jobs {
			done := env.Abandoned(&r.ops[i], r.queue.path) // the worker may still write to j.done
			d.mailbox.put(&done)
			d.finish(j, r.ops[i].Op, true)
		}
		d.advance(r.queue)
		d.wakeWorker(p)
	}
}
