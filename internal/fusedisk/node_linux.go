package fusedisk

import (
	"context"
	iofs "io/fs"
	"maps"
	"slices"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// mounted is what the nodes of one mount share. The lock of disk protects state.
type mounted struct {
	disk      *Disk
	state     *State
	openFlags uint32
}

// node serves the kernel's requests for one inode. The kernel has checked them against the names and types that it
// knows, and holds the lock of a directory while it changes.
type node struct {
	fs.Inode
	*mounted
	id Inode
}

// The library finds the methods of a node by these interfaces.
var _ interface {
	fs.NodeLookuper
	fs.NodeGetattrer
	fs.NodeSetattrer
	fs.NodeStatfser
	fs.NodeReaddirer
	fs.NodeReadlinker
	fs.NodeOpener
	fs.NodeReader
	fs.NodeWriter
	fs.NodeAllocater
	fs.NodeFsyncer
	fs.NodeCreater
	fs.NodeMkdirer
	fs.NodeSymlinker
	fs.NodeLinker
	fs.NodeUnlinker
	fs.NodeRmdirer
	fs.NodeRenamer
} = (*node)(nil)

// lock takes the lock of the disk, and returns the function that releases it.
func (n *node) lock() (unlock func()) {
	n.disk.mu.Lock()
	return n.disk.mu.Unlock
}

func (n *node) inode() *inode { return n.state.inodes[n.id] }

// perform carries out an operation unless a fault prevents it. The caller holds the lock.
func (n *node) perform(ctx context.Context, op *Op) syscall.Errno {
	switch op.Kind {
	case Create:
		op.Path = n.state.entryPath(op.To)
	case Remove, Rename:
		op.Path = n.state.entryPath(op.From)
	default:
		op.Path = n.state.path(op.Inode)
	}
	if op.Kind == Rename || op.Kind == Link {
		op.NewPath = n.state.entryPath(op.To)
	}
	if caller, ok := fuse.FromContext(ctx); ok {
		op.Thread = caller.Pid
	}
	err := n.disk.injectedError(*op, ctx.Done())
	if n.disk.state != n.state { // the power was cut meanwhile
		return syscall.EIO
	}
	if op.Kind == Create {
		op.Inode = n.state.lastInode + 1
	}
	op.Failed = op.Kind == Sync && err != 0 && err != syscall.EINTR
	if (err == 0 || op.Failed) && op.Kind&(Read|Open|List|Allocate) == 0 {
		n.disk.apply(*op)
	}
	return err
}

func (n *inode) fileType() uint32 {
	switch n.mode.Type() {
	case iofs.ModeDir:
		return syscall.S_IFDIR
	case iofs.ModeSymlink:
		return syscall.S_IFLNK
	}
	return syscall.S_IFREG
}

func (n *inode) describe(out *fuse.Attr) {
	out.Mode, out.Size, out.Nlink = n.fileType()|uint32(n.mode.Perm()), uint64(n.data.size), uint32(n.links)
	if n.lastName == (Entry{}) { // the top directory
		out.Nlink = 1
	}
	out.Blksize, out.Blocks = pageBytes, uint64(len(n.data.pages))*pageBytes/sectorBytes
	out.SetTimes(&n.modified, &n.modified, &n.modified)
}

func (n *node) child(ctx context.Context, id Inode, out *fuse.EntryOut) *fs.Inode {
	child := n.state.inodes[id]
	child.describe(&out.Attr)
	return n.NewInode(ctx, &node{mounted: n.mounted, id: id}, fs.StableAttr{Mode: child.fileType(), Ino: uint64(id)})
}

func (n *node) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	defer n.lock()()
	id, found := n.inode().entries[name]
	if !found {
		return nil, syscall.ENOENT
	}
	return n.child(ctx, id, out), 0
}

func (n *node) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	defer n.lock()()
	n.inode().describe(&out.Attr)
	return 0
}

// Setattr changes the size. Changes of permissions and times are durable at once, and are not recorded.
func (n *node) Setattr(ctx context.Context, _ fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	defer n.lock()()
	if size, ok := in.GetSize(); ok {
		if err := n.perform(ctx, &Op{Kind: Truncate, Inode: n.id, Offset: int64(size)}); err != 0 {
			return err
		}
	}
	if mode, ok := in.GetMode(); ok {
		n.inode().mode = n.inode().mode.Type() | iofs.FileMode(mode).Perm()
	}
	if modified, ok := in.GetMTime(); ok {
		n.inode().modified = modified
	}
	n.inode().describe(&out.Attr)
	return 0
}

func (n *node) Statfs(_ context.Context, out *fuse.StatfsOut) syscall.Errno {
	defer n.lock()()
	const pages = (64 << 30) / pageBytes
	*out = fuse.StatfsOut{Bsize: pageBytes, Frsize: pageBytes, Blocks: pages, NameLen: 255}
	if !n.disk.isFull() {
		out.Bfree, out.Bavail = pages, pages
	}
	return 0
}

func (n *node) Readdir(ctx context.Context) (fs.DirStream, syscall.Errno) {
	defer n.lock()()
	if err := n.perform(ctx, &Op{Kind: List, Inode: n.id}); err != 0 {
		return nil, err
	}
	var list []fuse.DirEntry
	for _, name := range slices.Sorted(maps.Keys(n.inode().entries)) {
		id := n.inode().entries[name]
		list = append(list, fuse.DirEntry{Name: name, Ino: uint64(id), Mode: n.state.inodes[id].fileType()})
	}
	return fs.NewListDirStream(list), 0
}

func (n *node) Readlink(context.Context) ([]byte, syscall.Errno) {
	defer n.lock()()
	return n.inode().data.bytes(), 0
}

// handle is an open file.
type handle struct {
	syncsWrites bool // O_SYNC or O_DSYNC, which the kernel leaves to the file system if it bypasses the page cache
}

func newHandle(flags uint32) *handle { return &handle{syncsWrites: flags&syscall.O_DSYNC != 0} }

func (n *node) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	defer n.lock()()
	return newHandle(flags), n.openFlags, n.perform(ctx, &Op{Kind: Open, Inode: n.id})
}

func (n *node) Read(ctx context.Context, _ fs.FileHandle, buffer []byte, off int64) (fuse.ReadResult, syscall.Errno) {
	defer n.lock()()
	if err := n.perform(ctx, &Op{Kind: Read, Inode: n.id}); err != 0 {
		return nil, err
	}
	return fuse.ReadResultData(n.inode().data.read(buffer, off)), 0
}

func (n *node) Write(ctx context.Context, f fs.FileHandle, data []byte, off int64) (uint32, syscall.Errno) {
	defer n.lock()()
	err := n.perform(ctx, &Op{Kind: Write, Inode: n.id, Offset: off, Data: slices.Clone(data)})
	if h, ok := f.(*handle); ok && h.syncsWrites && err == 0 {
		err = n.perform(ctx, &Op{Kind: Sync, Inode: n.id})
	}
	return uint32(len(data)), err
}

func (n *node) Allocate(ctx context.Context, _ fs.FileHandle, off, size uint64, mode uint32) syscall.Errno {
	defer n.lock()()
	if mode&^unix.FALLOC_FL_KEEP_SIZE != 0 {
		return syscall.ENOTSUP
	}
	err := n.perform(ctx, &Op{Kind: Allocate, Inode: n.id})
	if end := int64(off + size); err == 0 && mode == 0 && end > n.inode().data.size {
		err = n.perform(ctx, &Op{Kind: Truncate, Inode: n.id, Offset: end})
	}
	return err
}

func (n *node) Fsync(ctx context.Context, _ fs.FileHandle, _ uint32) syscall.Errno {
	defer n.lock()()
	if n.inode().mode.IsDir() {
		return n.perform(ctx, &Op{Kind: SyncDir, Inode: n.id})
	}
	return n.perform(ctx, &Op{Kind: Sync, Inode: n.id})
}

// addName carries out an operation that adds a name to this directory.
func (n *node) addName(ctx context.Context, name string, op Op, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	defer n.lock()()
	op.To = Entry{n.id, name}
	if err := n.perform(ctx, &op); err != 0 {
		return nil, err
	}
	return n.child(ctx, op.Inode, out), 0
}

func (n *node) Create(
	ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut,
) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	child, err := n.addName(ctx, name, Op{Kind: Create, Mode: iofs.FileMode(mode).Perm()}, out)
	return child, newHandle(flags), n.openFlags, err
}

func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.addName(ctx, name, Op{Kind: Create, Mode: iofs.ModeDir | iofs.FileMode(mode).Perm()}, out)
}

func (n *node) Symlink(ctx context.Context, target, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.addName(ctx, name, Op{Kind: Create, Mode: iofs.ModeSymlink | 0o777, Data: []byte(target)}, out)
}

func (n *node) Link(
	ctx context.Context, target fs.InodeEmbedder, name string, out *fuse.EntryOut,
) (*fs.Inode, syscall.Errno) {
	return n.addName(ctx, name, Op{Kind: Link, Inode: target.(*node).id}, out)
}

func (n *node) Rmdir(ctx context.Context, name string) syscall.Errno { return n.Unlink(ctx, name) }

func (n *node) Unlink(ctx context.Context, name string) syscall.Errno {
	defer n.lock()()
	if n.hasFilesIn(name) {
		return syscall.ENOTEMPTY
	}
	return n.perform(ctx, &Op{Kind: Remove, Inode: n.inode().entries[name], From: Entry{n.id, name}})
}

// hasFilesIn reports whether an entry of this directory is a directory that is not empty.
func (n *node) hasFilesIn(name string) bool {
	id, found := n.inode().entries[name]
	return found && len(n.state.inodes[id].entries) > 0
}

func (n *node) Rename(ctx context.Context, name string, dir fs.InodeEmbedder, to string, flags uint32) syscall.Errno {
	defer n.lock()()
	target := dir.(*node)
	if flags&^unix.RENAME_NOREPLACE != 0 {
		return syscall.EINVAL
	}
	if target.hasFilesIn(to) {
		return syscall.ENOTEMPTY
	}
	op := Op{Kind: Rename, Inode: n.inode().entries[name], From: Entry{n.id, name}, To: Entry{target.id, to}}
	return n.perform(ctx, &op)
}
