package fusedisk

import (
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// mount serves d.state. The kernel may cache names and attributes, because only its own requests change them.
func (d *Disk) mount() (unmount func() error, err error) {
	cacheTime, silent := time.Hour, log.New(io.Discard, "", 0)
	options := &fs.Options{
		EntryTimeout: &cacheTime, AttrTimeout: &cacheTime, NegativeTimeout: &cacheTime,
		RootStableAttr: &fs.StableAttr{Ino: uint64(Root)}, Logger: silent,
		MountOptions: fuse.MountOptions{
			Name: "fusedisk", DirectMountStrict: true, AllowOther: true, DisableXAttrs: true, DisableSplice: true,
			DisabledCapabilities: fuse.CAP_PASSTHROUGH, ExtraCapabilities: fuse.CAP_DIRECT_IO_ALLOW_MMAP,
			Logger: silent,
		},
	}
	shared := &mounted{disk: d, state: d.state}
	syscall.ForkLock.RLock()
	server, err := fuse.NewServer(fs.NewNodeFS(&node{mounted: shared, id: Root}, options), d.dir, &options.MountOptions)
	closeDeviceOnExec()
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrCannotMount, d.dir, err)
	}
	// Without the page cache, each read sees faults and flipped bits. Before Linux 6.6 that would break mmap.
	if server.KernelSettings().Flags64()&fuse.CAP_DIRECT_IO_ALLOW_MMAP != 0 {
		shared.openFlags = fuse.FOPEN_DIRECT_IO
	}
	go server.Serve()
	unmount = func() error {
		if err := unix.Unmount(d.dir, unix.MNT_FORCE|unix.MNT_DETACH); err != nil {
			return fmt.Errorf("cannot unmount %s: %w", d.dir, err)
		}
		server.Wait()
		return nil
	}
	if err := server.WaitMount(); err != nil {
		_ = unmount() // the first error is the cause
		return nil, fmt.Errorf("%w: %s: %w", ErrCannotMount, d.dir, err)
	}
	return unmount, nil
}

// closeDeviceOnExec keeps child processes from inheriting /dev/fuse, which the library leaves open for them. If this
// process were killed, they would otherwise wait for it forever.
func closeDeviceOnExec() {
	descriptors, _ := os.ReadDir("/proc/self/fd")
	for _, entry := range descriptors {
		target, _ := os.Readlink("/proc/self/fd/" + entry.Name())
		if fd, err := strconv.Atoi(entry.Name()); err == nil && target == "/dev/fuse" {
			syscall.CloseOnExec(fd)
		}
	}
}

// removeDeadMount removes a mount whose server has ended.
func removeDeadMount(dir string) {
	if unix.Statfs(dir, new(unix.Statfs_t)) == unix.ENOTCONN {
		_ = unix.Unmount(dir, unix.MNT_DETACH) // if it stays, Mount reports the error
	}
}
