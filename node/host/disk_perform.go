package host

import (
	"errors"
	"io"
	"sync/atomic"

	"odradek/node/env"
)

// opBatch is what a worker carries out at one time: one operation, or consecutive writes. It is
// reused.
type opBatch struct {
	queue       *opQueue
	jobs        []*job
	ops         []env.Disk      // copies: after disk.abandon, the machine may reuse the originals
	skipped     bool            // the operation that it depends on has failed
	isAbandoned bool            // its directory was abandoned before it was taken
	dones       []*env.DiskDone // one for each job
	events      []env.Event     // dones as events
	buffers     [][]byte        // data of consecutive writes

	isRunning atomic.Bool // the worker or disk.abandon clears it, and then completes the operations
	checks    int         // calls of disk.checkStall that have found it running; protected by disk.mu
}

// completion returns the DiskDone of an operation, without its result.
func completion(op *env.Disk) env.DiskDone {
	return env.DiskDone{Op: op.Op, Kind: op.Kind, File: op.File, OnDone: op.OnDone}
}

// take takes the next operations from a queue. The caller holds disk.mu.
func (r *opBatch) take(l *opQueue, d *disk) {
	first := r.add(l.pop())
	r.queue, r.checks, r.isAbandoned = l, 0, l.pool.dir.isAbandoned.Load()
	r.isRunning.Store(true)
	r.skipped = d.failures.has(first.op.After)
	if first.op.Kind != env.Write || r.skipped {
		return
	}
	last, bytes := first, len(first.op.Data)
	for len(r.jobs) < maxGatheredWrites && l.head.isContiguous(last) && !d.isBlocked(l.head) {
		bytes += len(l.head.op.Data)
		if bytes > maxGatheredBytes {
			return
		}
		last = r.add(l.pop())
	}
}

// add adds a job to the batch, and returns it.
func (r *opBatch) add(j *job) *job {
	r.jobs, r.ops = append(r.jobs, j), append(r.ops, *j.op)
	r.dones, r.events = append(r.dones, &j.done), append(r.events, &j.done)
	return j
}

// reset removes all references, so that the memory can be freed.
func (r *opBatch) reset() {
	clear(r.jobs)
	clear(r.ops)
	clear(r.dones)
	clear(r.events)
	r.queue, r.jobs, r.ops, r.dones, r.events = nil, r.jobs[:0], r.ops[:0], r.dones[:0], r.events[:0]
}

// isBlocked reports whether an operation has to wait for another one, or is skipped.
func (d *disk) isBlocked(j *job) bool {
	return d.pending[j.op.After] != nil || d.failures.has(j.op.After)
}

// perform carries out the operations. It runs on the goroutine of a worker.
func (r *opBatch) perform(d *disk) {
	op, done := &r.ops[0], r.dones[0]
	switch {
	case r.isAbandoned:
		for i := range r.ops {
			*r.dones[i] = env.Abandoned(&r.ops[i], r.queue.path)
		}
	case r.skipped:
		done.Err = env.ErrSkipped
		r.queue.broken = r.queue.broken || changesFile(op.Kind)
	case isPathOperation(op.Kind):
		done.Err = diskError(op.Kind, op.Path, performOnPath(r.queue.pool.dir.fs, op, done))
	case op.Kind == env.Open:
		done.Err = diskError(op.Kind, op.Path, d.open(r.queue, op, done))
	case r.queue.file == nil:
		r.failAll(env.ErrNoFile)
	default:
		r.performOnFile(d, op, done)
	}
}

// changesFile reports whether an operation is skipped after an earlier one on the file has failed,
// until Reset. If such an operation is skipped, later ones are skipped as well: they could leave a
// gap in the file.
func changesFile(k env.DiskKind) bool {
	return k == env.Write || k == env.Sync || k == env.Truncate
}

// failAll completes all operations with an error.
func (r *opBatch) failAll(err error) {
	for _, done := range r.dones {
		done.Err = err
	}
}

// performOnPath carries out an operation on a path.
func performOnPath(fs FileSystem, op *env.Disk, done *env.DiskDone) (err error) {
	switch op.Kind {
	case env.SyncDir:
		return fs.SyncDir(op.Path)
	case env.Mkdir:
		return fs.Mkdir(op.Path)
	case env.Rename:
		return fs.Rename(op.Path, op.To)
	case env.Remove:
		return fs.Remove(op.Path)
	case env.List:
		done.Entries, err = fs.List(op.Path, op.To)
	case env.FreeSpace:
		done.Size, done.Capacity, err = fs.Free(op.Path)
	}
	return err
}

// open opens a file.
func (d *disk) open(l *opQueue, op *env.Disk, done *env.DiskDone) error {
	if l.file != nil {
		return errFileIDInUse
	}
	f, size, err := l.pool.dir.fs.Open(op.Path, op.Flags)
	if err != nil {
		return err
	}
	p := &openFile{lazyFile: lazyFile{File: f, owner: &l.pool.lazyFiles}, dir: l.pool.dir}
	p.refs.Store(1)
	d.mu.Lock()
	l.file, l.broken = p, false
	d.mu.Unlock()
	done.Size = size
	return nil
}

// close closes a file.
func (d *disk) close(l *opQueue) error {
	d.mu.Lock()
	f := l.file
	l.file = nil
	d.mu.Unlock()
	return errors.Join(f.flush(), f.releaseReserved(), f.unpin()) // replies that still send ranges keep it open
}

// performOnFile carries out an operation on an open file.
func (r *opBatch) performOnFile(d *disk, op *env.Disk, done *env.DiskDone) {
	queue := r.queue
	var err error
	switch {
	case op.Kind == env.Read:
		err = queue.read(op, done)
	case op.Kind == env.Close:
		err = d.close(queue)
	case op.Kind == env.Reset:
		queue.broken = false
	case queue.broken:
		r.failAll(env.ErrSkipped)
	case op.Kind == env.Write:
		r.write()
	case op.Kind == env.Sync:
		err = queue.file.Sync()
	case op.Kind == env.Truncate:
		err = queue.file.Truncate(op.Off)
	}
	if err != nil {
		done.Err = diskError(op.Kind, queue.path, err)
		queue.broken = queue.broken || changesFile(op.Kind)
	}
}

// minCheckedRead is the length from which on a read checks the size of the file before it
// allocates memory.
const minCheckedRead = 64 << 10

func (l *opQueue) read(op *env.Disk, done *env.DiskDone) error {
	want := int64(max(op.Len, 0))
	if want > minCheckedRead {
		size, err := l.file.Size()
		if err != nil {
			return err
		}
		want = min(want, max(size-op.Off, 0))
	}
	buf := op.Data
	if int64(cap(buf)) < want || buf == nil {
		buf = make([]byte, want)
	}
	n, err := l.file.ReadAt(buf[:want], op.Off)
	done.N, done.Data = n, buf[:n]
	if err == io.EOF {
		return nil
	}
	return err
}

// write writes the data of all jobs, and sets how much of each was written.
func (r *opBatch) write() {
	r.buffers = r.buffers[:0]
	for i := range r.ops {
		r.buffers = append(r.buffers, r.ops[i].Data)
	}
	n, err := writeAll(r.queue.file, r.buffers, r.ops[0].Off)
	clear(r.buffers)
	if last := &r.ops[len(r.ops)-1]; err == nil && last.Lazy && len(last.Data) <= maxLazyWrite {
		r.queue.file.enableDelay(last.Off + int64(len(last.Data)))
	}
	err = diskError(env.Write, r.queue.path, err)
	for i, done := range r.dones {
		size := len(r.ops[i].Data)
		done.N = min(n, size)
		n -= done.N
		if r.queue.broken {
			done.Err = env.ErrSkipped
		} else if done.N < size || (err != nil && i == len(r.jobs)-1) {
			done.Err, r.queue.broken = err, true
		}
	}
}

// writeAll repeats short writes until everything is written or an error occurs.
func writeAll(f File, bufs [][]byte, off int64) (total int, err error) {
	for bufs = dropWritten(bufs, 0); len(bufs) > 0; {
		n, err := f.Writev(bufs, off+int64(total))
		total += n
		if err != nil {
			return total, err
		}
		if n == 0 {
			return total, io.ErrShortWrite
		}
		bufs = dropWritten(bufs, n)
	}
	return total, nil
}

// dropWritten removes the first n bytes, and empty buffers at the beginning.
func dropWritten(bufs [][]byte, n int) [][]byte {
	for len(bufs) > 0 && n >= len(bufs[0]) {
		n -= len(bufs[0])
		bufs = bufs[1:]
	}
	if n > 0 {
		bufs[0] = bufs[0][n:]
	}
	return bufs
}
