package host

import (
	"math/bits"
	"sync"

	"odradek/node/env"
)

// Buffers are reused in sizes of 1152 bytes times a power of two. Batches are often a power of two
// long; the additional eighth is for the header of the request.
//
//	1152, 2304, 4608 ... 73,728 ... 37,748,736
const (
	minBuffer   = 1<<10 + 1<<7
	sizeClasses = 16
)

// bufferPool holds the buffers into which requests and large responses are read. The garbage collector frees
// those that are not used.
type bufferPool struct {
	pools   [sizeClasses]sync.Pool // of *[]byte
	holders sync.Pool              // empty *[]byte for pools, so that put does not allocate
}

// requestPool holds env.Request events for reuse.
type requestPool struct{ pool sync.Pool }

// get returns an event for a request.
func (r *requestPool) get(conn env.ConnID, frame []byte) *env.Request {
	ev, ok := r.pool.Get().(*env.Request)
	if !ok {
		ev = new(env.Request)
	}
	ev.Conn, ev.Frame = conn, frame
	return ev
}

// put returns an event for reuse.
func (r *requestPool) put(ev *env.Request) {
	*ev = env.Request{}
	r.pool.Put(ev)
}

// sizeClass returns the index of the smallest size that holds n bytes.
func sizeClass(n int) int { return bits.Len(uint((max(n, 1) - 1) / minBuffer)) }

// get returns an empty buffer with a capacity of at least n bytes.
func (f *bufferPool) get(n int) []byte {
	class := sizeClass(n)
	if class >= sizeClasses {
		return make([]byte, 0, n)
	}
	box, ok := f.pools[class].Get().(*[]byte)
	if !ok {
		return make([]byte, 0, minBuffer<<class)
	}
	buf := *box
	*box = nil
	f.holders.Put(box)
	return buf
}

// minPooledResponse is the size from which a response of another node gets a buffer from the pool. Only followers
// return theirs, and most small responses are not for them.
const minPooledResponse = 8 << 10

// getForResponse is get for the response of another node.
func (f *bufferPool) getForResponse(n int) []byte {
	if n < minPooledResponse {
		return make([]byte, 0, n)
	}
	return f.get(n)
}

// put returns a buffer to the pool. Buffers that are not from get are ignored.
func (f *bufferPool) put(buf []byte) {
	class := sizeClass(cap(buf))
	if class >= sizeClasses || cap(buf) != minBuffer<<class {
		return
	}
	box, ok := f.holders.Get().(*[]byte)
	if !ok {
		box = new([]byte)
	}
	*box = buf[:0]
	f.pools[class].Put(box)
}
