package host

import (
	"errors"
	"io"
	"sync/atomic"
)

// Incomplete frames of clients that have not logged in do not count in a memoryPool. Otherwise they could
// make the node close the connections of authenticated clients.
const (
	ownLoginBytes    = 16 << 10 // for each connection; enough for ordinary logins
	sharedLoginBytes = 16 << 20 // for all connections, beyond their own
)

var errLoginMemory = errors.New("too many large logins are in progress")

// loginReader reads one frame of a login within these limits.
type loginReader struct {
	from   io.Reader
	shared *atomic.Int64 // the used part of sharedLoginBytes
	bytes  int           // read so far
}

func (r *loginReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	before := r.excess()
	r.bytes += n
	if r.excess() > 0 && r.shared.Add(r.excess()-before) > sharedLoginBytes {
		return n, errLoginMemory
	}
	return n, err
}

func (r *loginReader) excess() int64 { return int64(max(0, r.bytes-ownLoginBytes)) }

func (r *loginReader) release() { r.shared.Add(-r.excess()) }
