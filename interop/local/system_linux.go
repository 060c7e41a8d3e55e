package local

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// processAttributes let a child end with this process, and keep a terminal's Ctrl-C from it.
func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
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

// findDialer returns the key of the process in pids that has a TCP connection between these ports, or 0.
func findDialer(pids map[int]int, from, to int) int {
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return 0
	}
	sockets, _ := fs.NetTCP()
	sockets6, _ := fs.NetTCP6() // Java's sockets; missing without IPv6
	for _, s := range append(sockets, sockets6...) {
		if s.LocalPort != uint64(from) || s.RemPort != uint64(to) {
			continue
		}
		for key, pid := range pids {
			if hasSocket(fs, pid, s.Inode) {
				return key
			}
		}
	}
	return 0
}

func hasSocket(fs procfs.FS, pid int, inode uint64) bool {
	process, err := fs.Proc(pid)
	if err != nil {
		return false
	}
	files, _ := process.FileDescriptorTargets() // none if it has exited
	return slices.Contains(files, fmt.Sprintf("socket:[%d]", inode))
}
