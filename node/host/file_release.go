package host

import (
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// The system frees the blocks of a removed file when it is closed. For a segment that the cleaner has
// replaced, that delays the syncs of all other files: by 60 ms for 200 MB on ext4 with the option discard.
// So such a file is shortened piece by piece first, in the background. If the process ends meanwhile, the
// system frees the rest.
const (
	// releaseBytes is the largest unit of a page cache with pages of pageBytes. A cut within a unit would
	// zero bytes that sendfile has left in a socket.
	releaseBytes = 2 << 20
	releasePause = 20 * time.Millisecond

	minGradualBytes    = 4 * releaseBytes
	maxGradualReleases = 4 // further files are freed at once, so that no backlog fills the disk
)

// releases are the files that the process is shortening.
var releases struct {
	running   sync.RWMutex // each holds it for reading
	count     atomic.Int32
	finishing atomic.Int32 // calls of finishReleases
}

// Close closes the file. The space of a large removed file may become free later.
func (f *osFile) Close() error {
	size := disposableBytes(f.fd)
	if size == 0 || releases.count.Load() >= maxGradualReleases || !releases.running.TryRLock() {
		return f.File.Close()
	}
	releases.count.Add(1)
	go func() {
		releaseGradually(f.File, size)
		releases.count.Add(-1)
		releases.running.RUnlock()
	}()
	return nil
}

// releaseGradually shortens and closes a removed file. Errors do not matter: it cannot be read any more.
func releaseGradually(f *os.File, size int64) {
	for size -= size % releaseBytes; size > 0; size -= releaseBytes {
		if releases.finishing.Load() != 0 || f.Truncate(size) != nil {
			break
		}
		time.Sleep(releasePause)
	}
	_ = f.Close()
}

// finishReleases frees the rest of all files at once, and returns when they are closed.
func finishReleases() {
	releases.finishing.Add(1)
	releases.running.Lock()
	releases.finishing.Add(-1)
	releases.running.Unlock()
}
