package local

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// processAttributes let a child end with this process, and keep a terminal's Ctrl-C from it.
func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

// foregroundAttributes let a child shut down when this process ends, even by SIGKILL.
func foregroundAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
}

// shutDownFileSystem stops all writes of the ext4 file system at dir, without a flush of its data or its journal.
func shutDownFileSystem(dir string) error {
	const shutdown, noLogFlush = 0x8004587d, 2 // EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	if err := errors.Join(unix.IoctlSetPointerInt(int(f.Fd()), shutdown, noLogFlush), f.Close()); err != nil {
		return fmt.Errorf("shut down the file system at %s: %w", dir, err)
	}
	return nil
}

// findSockets returns the TCP connections of processes, each with the key of its process in pids.
func findSockets(pids map[int]int) map[portPair]int {
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return nil
	}
	owners := map[string]int{}
	for key, pid := range pids {
		process, err := fs.Proc(pid)
		if err != nil {
			continue // it was killed
		}
		files, _ := process.FileDescriptorTargets() // the same
		for _, file := range files {
			owners[file] = key
		}
	}
	found := map[portPair]int{}
	//lint:ignore SA1019 netlink is faster, but a local cluster has few sockets
	sockets, _ := fs.NetTCP()
	//lint:ignore SA1019 the same
	sockets6, _ := fs.NetTCP6() // Java's sockets; missing without IPv6
	for _, s := range append(sockets, sockets6...) {
		if key, ok := owners[fmt.Sprintf("socket:[%d]", s.Inode)]; ok {
			found[portPair{int(s.LocalPort), int(s.RemPort)}] = key
		}
	}
	return found
}
