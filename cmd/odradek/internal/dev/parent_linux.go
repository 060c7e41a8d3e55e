package dev

import (
	"os/exec"
	"syscall"
)

// terminateWithParent makes the kernel send SIGTERM to the child when this process dies, even by
// SIGKILL.
func terminateWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
}
