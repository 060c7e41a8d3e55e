package host

import (
	"sync/atomic"

	"odradek/node/env"
)

// Limits for consecutive writes that are combined into one system call.
const (
	maxGatheredWrites = 64
	maxGatheredBytes  = 4 << 20
)

// opQueue is the queue of operations on one file, or of one operation on a path. It is active
// while it is ready, running or blocked. Only its worker accesses file then.
type opQueue struct {
	id         env.FileID
	path       string      // of its first operation
	pool       *workerPool // of that path
	file       *openFile   // nil: not open; changed under disk.mu
	broken     bool        // an operation has failed; true until Reset
	active     bool
	head, tail *job
	next       *opQueue // in readyQueues
}

// job is an operation that is not complete.
type job struct {
	op      *env.Disk
	done    env.DiskDone // is sent to the machine
	next    *job
	blocked []*opQueue // queues whose first operation waits for this one
}

// push adds an operation to the end of the queue.
func (l *opQueue) push(j *job) {
	if l.head == nil {
		l.head = j
	} else {
		l.tail.next = j
	}
	l.tail = j
}

// pop removes and returns the first operation. The queue must not be empty.
func (l *opQueue) pop() *job {
	j := l.head
	l.head, j.next = j.next, nil
	return j
}

// isContiguous reports whether j is a write that starts at the end of another write.
func (j *job) isContiguous(last *job) bool {
	return j != nil && j.op.Kind == env.Write && j.op.Off == last.op.Off+int64(len(last.op.Data))
}

// bufferLazily keeps a lazy write in memory if no earlier operation is pending. It returns false
// if the write has to be queued.
func (l *opQueue) bufferLazily(op *env.Disk) bool {
	isUsable := !l.active && !l.pool.dir.isAbandoned.Load() // otherwise a worker may still use the queue
	return isUsable && !l.broken && l.file != nil && op.After == 0 && l.file.bufferWrite(op.Data, op.Off)
}

// openFile is an open file. It stays open while its queue or a reply that sends a range of it
// needs it.
type openFile struct {
	lazyFile
	dir  *logDir
	refs atomic.Int32 // one for the queue, and one for each range being sent
}

// unpin closes the file when it is no longer used.
func (p *openFile) unpin() error {
	if p.refs.Add(-1) > 0 || p.dir.isAbandoned.Load() {
		return nil
	}
	return p.Close()
}

// readyQueues is the list of queues whose first operation can run.
type readyQueues struct{ first, last *opQueue }

// push adds a queue to the end of the list.
func (q *readyQueues) push(l *opQueue) {
	l.next = nil
	if q.first == nil {
		q.first = l
	} else {
		q.last.next = l
	}
	q.last = l
}

// pop removes and returns the first queue; nil if there is none.
func (q *readyQueues) pop() *opQueue {
	l := q.first
	if l != nil {
		q.first = l.next
	}
	return l
}
