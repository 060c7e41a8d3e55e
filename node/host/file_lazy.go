package host

import (
	"fmt"
	"sync"
	"time"
)

// Lazy writes (env.Disk.Lazy) stay in memory for a short time, so that several of them need only
// one system call:
//
//	lazy writes --copied--> lazyFile --one write--> file
//	                          when the buffer is full, before any other operation on the file,
//	                          and after maxWriteDelay at the latest
//
// A lazy write is reported as complete, so it must not fail for lack of space. Blocks after the
// end of the file are reserved for it, and released when the file is closed. If the write fails
// nevertheless, the file accepts no more writes and no sync.
const (
	maxWriteDelay     = time.Second
	lazyBufferBytes   = 16 << 10 // for each file
	maxLazyWrite      = 8 << 10  // larger writes do not enable buffering
	maxLazyFiles      = 1 << 11  // files with a buffer, for each machine
	reserveChunkBytes = 64 << 10 // reserved at a time
)

// spaceReserver is a File that can allocate blocks after its end without changing its size.
type spaceReserver interface {
	Reserve(off, size int64) error
}

// lazyFiles are the files of one machine that buffer lazy writes.
type lazyFiles struct {
	buffers sync.Pool // of *[lazyBufferBytes]byte

	mu      sync.Mutex
	delayed []*lazyFile
	timer   *time.Timer // runs while delayed has any files
	stopped bool
}

// lazyFile is a File that buffers lazy writes. Its mutex is held while the buffer is written, and
// not during other calls.
type lazyFile struct {
	File
	owner *lazyFiles

	mu          sync.Mutex
	delayed     bool                   // lazy writes are buffered
	reservedEnd int64                  // blocks are reserved up to this offset; 0: none
	buffer      *[lazyBufferBytes]byte // nil: empty
	buffered    int                    // bytes in buffer
	bufferStart int64                  // offset of the buffer in the file
	single      [1][]byte              // avoids an allocation in writeBuffer
	failed      error                  // error of a write that was reported as complete
}

// bufferWrite keeps a write in memory. It returns false if that is not possible at once.
func (f *lazyFile) bufferWrite(data []byte, off int64) bool {
	if !f.mu.TryLock() {
		return false
	}
	defer f.mu.Unlock()
	fits := off+int64(len(data)) <= f.reservedEnd && f.buffered+len(data) <= lazyBufferBytes
	isContiguous := f.buffered == 0 || off == f.bufferStart+int64(f.buffered)
	if !f.delayed || !fits || !isContiguous {
		return false
	}
	if f.buffered == 0 {
		f.buffer, f.bufferStart = f.owner.newBuffer(), off
	}
	f.buffered += copy(f.buffer[f.buffered:], data)
	return true
}

// flush writes the buffer.
func (f *lazyFile) flush() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.writeBuffer()
}

// writeBuffer writes the buffer. The caller holds f.mu.
func (f *lazyFile) writeBuffer() error {
	if f.buffered == 0 {
		return f.failed
	}
	f.single[0] = f.buffer[:f.buffered]
	if _, err := writeAll(f.File, f.single[:], f.bufferStart); err != nil {
		// not wrapped: ErrNoSpace would be handled as a write that can be retried
		f.failed, f.delayed = fmt.Errorf("a write that was reported as complete has failed: %v", err), false
	}
	f.owner.buffers.Put(f.buffer)
	f.buffer, f.buffered, f.single[0] = nil, 0, nil
	return f.failed
}

func (f *lazyFile) Writev(bufs [][]byte, off int64) (int, error) {
	if err := f.flush(); err != nil {
		return 0, err
	}
	return f.File.Writev(bufs, off)
}

// enableDelay starts to buffer lazy writes from an offset on, if blocks can be reserved.
func (f *lazyFile) enableDelay(off int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.reservedEnd-off < lazyBufferBytes {
		r, ok := f.File.(spaceReserver)
		if !ok || r.Reserve(off, reserveChunkBytes) != nil {
			return
		}
		f.reservedEnd = off + reserveChunkBytes
	}
	f.delayed = f.delayed || f.owner.add(f)
}

// disableDelay writes the buffer, and ends the buffering.
func (f *lazyFile) disableDelay() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.delayed = false
	_ = f.writeBuffer() // the next write or sync returns the error
}

// ReadAt reads from the buffer if it contains everything, or else from the file.
func (f *lazyFile) ReadAt(b []byte, off int64) (int, error) {
	if f.readBuffered(b, off) {
		return len(b), nil
	}
	_ = f.flush()
	return f.File.ReadAt(b, off)
}

// readBuffered reads from the buffer. A consumer at the end of a log often reads only from there.
// It returns false if the buffer does not contain the whole range.
func (f *lazyFile) readBuffered(b []byte, off int64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.buffered == 0 || off < f.bufferStart || off+int64(len(b)) > f.bufferStart+int64(f.buffered) {
		return false
	}
	copy(b, f.buffer[off-f.bufferStart:])
	return true
}

func (f *lazyFile) Sync() error {
	if err := f.flush(); err != nil {
		return err
	}
	return f.File.Sync()
}

func (f *lazyFile) Truncate(size int64) error {
	if err := f.flush(); err != nil {
		return err
	}
	f.mu.Lock()
	f.reservedEnd = 0 // truncating releases the reserved blocks
	f.mu.Unlock()
	return f.File.Truncate(size)
}

func (f *lazyFile) Size() (int64, error) {
	_ = f.flush()
	return f.File.Size()
}

// WithDescriptor calls send with the file's descriptor.
func (f *lazyFile) WithDescriptor(send func(fd int) error) error {
	_ = f.flush()
	if d, ok := f.File.(fileWithDescriptor); ok {
		return d.WithDescriptor(send)
	}
	return errNoDescriptor
}

func (f *lazyFile) Close() error {
	f.disableDelay()
	return f.File.Close()
}

// releaseReserved releases the reserved blocks after the end of the file.
func (f *lazyFile) releaseReserved() error {
	if f.reservedEnd == 0 {
		return nil
	}
	size, err := f.File.Size()
	if err == nil && size < f.reservedEnd {
		err = f.File.Truncate(size)
	}
	return err
}

// newBuffer returns a buffer, which may be a used one.
func (a *lazyFiles) newBuffer() *[lazyBufferBytes]byte {
	if b, ok := a.buffers.Get().(*[lazyBufferBytes]byte); ok {
		return b
	}
	return new([lazyBufferBytes]byte)
}

// add adds a file. Its buffering ends after maxWriteDelay. It returns false if there are too many
// files with a buffer.
func (a *lazyFiles) add(f *lazyFile) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.stopped || len(a.delayed) >= maxLazyFiles {
		return false
	}
	a.delayed = append(a.delayed, f)
	if len(a.delayed) > 1 {
		return true
	}
	if a.timer == nil {
		a.timer = time.AfterFunc(maxWriteDelay, a.flushAll)
	} else {
		a.timer.Reset(maxWriteDelay)
	}
	return true
}

// flushAll ends the buffering of all files, after maxWriteDelay.
func (a *lazyFiles) flushAll() {
	a.mu.Lock()
	files := a.delayed
	a.delayed = nil
	a.mu.Unlock()
	for _, f := range files {
		f.disableDelay()
	}
}

// stop is called before the files are closed.
func (a *lazyFiles) stop() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.stopped = true
	if a.timer != nil {
		a.timer.Stop()
	}
}
