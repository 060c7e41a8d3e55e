//go:build !linux

package local

import (
	"errors"
	"syscall"
)

func processAttributes() *syscall.SysProcAttr { return nil }

func foregroundAttributes() *syscall.SysProcAttr { return nil }

func shutDownFileSystem(string) error { return errors.ErrUnsupported }

func findSockets(map[int]int) map[portPair]int { return nil }
