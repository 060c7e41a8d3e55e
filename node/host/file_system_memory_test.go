package host

import (
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"syscall"

	"odradek/node/env"
)

// memoryFileSystem is a FileSystem in memory that knows what a power cut would leave.
//
//	        Sync, SyncDir
//	cached ---------------> durable --powerCut--> a new memoryFileSystem
type memoryFileSystem struct {
	mu      sync.Mutex
	files   map[string]*inode
	durable map[string]*inode
	calls   []string
	// onCall is called for each operation, without the lock. Its error is the result of the
	// operation.
	onCall func(call, path string) error
	// maxWrite limits the number of bytes that one Writev writes; 0: unlimited.
	maxWrite int
	// canReserve says that Reserve succeeds.
	canReserve   bool
	reservations int // number of successful calls of Reserve
}

type inode struct {
	dir             bool
	cached, durable []byte
}

func newMemoryFileSystem(dirs ...string) *memoryFileSystem {
	m := &memoryFileSystem{files: map[string]*inode{}, durable: map[string]*inode{}}
	for _, d := range dirs {
		n := &inode{dir: true}
		m.files[d], m.durable[d] = n, n
	}
	return m
}

// enter starts an operation. The caller unlocks mu.
func (m *memoryFileSystem) enter(call, name string) error {
	m.mu.Lock()
	before := m.onCall
	m.calls = append(m.calls, call+" "+name)
	m.mu.Unlock()
	var err error
	if before != nil {
		err = before(call, name)
	}
	m.mu.Lock()
	return err
}

// history returns all operations so far.
func (m *memoryFileSystem) history() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.calls)
}

// powerCut returns what is left after a power cut.
func (m *memoryFileSystem) powerCut() *memoryFileSystem {
	m.mu.Lock()
	defer m.mu.Unlock()
	left := newMemoryFileSystem()
	for name, n := range m.durable {
		left.files[name] = &inode{dir: n.dir, cached: slices.Clone(n.durable), durable: slices.Clone(n.durable)}
	}
	left.durable = maps.Clone(left.files)
	return left
}

func (m *memoryFileSystem) Open(name string, flags int) (File, int64, error) {
	err := m.enter("open", name)
	defer m.mu.Unlock()
	n := m.files[name]
	switch {
	case err != nil:
		return nil, 0, err
	case n == nil && flags&env.Create == 0:
		return nil, 0, fs.ErrNotExist
	case n != nil && flags&env.Exclusive != 0:
		return nil, 0, fs.ErrExist
	case n != nil && n.dir:
		return nil, 0, syscall.EISDIR
	case n == nil:
		n = &inode{}
		m.files[name] = n
	}
	return &memoryFile{m, n, name}, int64(len(n.cached)), nil
}

func (m *memoryFileSystem) SyncDir(dir string) error {
	err := m.enter("syncdir", dir)
	defer m.mu.Unlock()
	if err != nil {
		return err
	}
	maps.DeleteFunc(m.durable, func(name string, _ *inode) bool { return path.Dir(name) == dir })
	for name, n := range m.files {
		if path.Dir(name) == dir {
			m.durable[name] = n
		}
	}
	return nil
}

func (m *memoryFileSystem) Mkdir(dir string) error {
	err := m.enter("mkdir", dir)
	defer m.mu.Unlock()
	if err == nil && m.files[dir] == nil {
		m.files[dir] = &inode{dir: true}
	}
	return err
}

func (m *memoryFileSystem) Rename(from, to string) error {
	err := m.enter("rename", from)
	defer m.mu.Unlock()
	if err != nil {
		return err
	}
	if m.files[from] == nil {
		return fs.ErrNotExist
	}
	m.files[to] = m.files[from]
	delete(m.files, from)
	return nil
}

func (m *memoryFileSystem) Remove(name string) error {
	err := m.enter("remove", name)
	defer m.mu.Unlock()
	if err == nil {
		maps.DeleteFunc(m.files, func(n string, _ *inode) bool { return n == name || strings.HasPrefix(n, name+"/") })
	}
	return err
}

func (m *memoryFileSystem) List(dir, _ string) ([]env.Entry, error) {
	err := m.enter("list", dir)
	defer m.mu.Unlock()
	var entries []env.Entry
	for _, name := range slices.Sorted(maps.Keys(m.files)) {
		if path.Dir(name) == dir {
			n := m.files[name]
			entries = append(entries, env.Entry{Name: path.Base(name), Dir: n.dir, Size: int64(len(n.cached))})
		}
	}
	return entries, err
}

// memoryFile is a file without a descriptor, so its ranges are sent by copying.
type memoryFile struct {
	m    *memoryFileSystem
	n    *inode
	name string
}

func (f *memoryFile) ReadAt(p []byte, off int64) (int, error) {
	err := f.m.enter("read", f.name)
	defer f.m.mu.Unlock()
	if err != nil {
		return 0, err
	}
	n := copy(p, f.n.cached[min(off, int64(len(f.n.cached))):])
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

func (f *memoryFile) Writev(bufs [][]byte, off int64) (int, error) {
	err := f.m.enter(fmt.Sprintf("write*%d", len(bufs)), f.name)
	defer f.m.mu.Unlock()
	data := slices.Concat(bufs...)
	if f.m.maxWrite > 0 {
		data = data[:min(len(data), f.m.maxWrite)]
	}
	if err != nil {
		return 0, err
	}
	f.resize(max(len(f.n.cached), int(off)+len(data)))
	return copy(f.n.cached[off:], data), nil
}

func (f *memoryFile) resize(size int) {
	for len(f.n.cached) < size {
		f.n.cached = append(f.n.cached, 0)
	}
	f.n.cached = f.n.cached[:size]
}

func (f *memoryFile) Sync() error {
	err := f.m.enter("sync", f.name)
	defer f.m.mu.Unlock()
	if err == nil {
		f.n.durable = slices.Clone(f.n.cached)
	}
	return err
}

func (f *memoryFile) Truncate(size int64) error {
	err := f.m.enter("truncate", f.name)
	defer f.m.mu.Unlock()
	if err == nil {
		f.resize(int(size))
	}
	return err
}

func (f *memoryFile) Size() (int64, error) {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	return int64(len(f.n.cached)), nil
}

func (f *memoryFile) Close() error {
	err := f.m.enter("close", f.name)
	defer f.m.mu.Unlock()
	return err
}

func (f *memoryFile) Reserve(int64, int64) error {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if !f.m.canReserve {
		return syscall.ENOSPC
	}
	f.m.reservations++
	return nil
}

func (m *memoryFileSystem) Free(string) (free, capacity int64, err error) {
	return 1 << 40, 1 << 40, nil
}
