//go:build !linux

package local

import (
	"errors"
	"syscall"
)

func processAttributes() *syscall.SysProcAttr { return nil }

func shutDownFileSystem(string) error { return errors.ErrUnsupported }

func findDialer(map[int]int, int, int) int { return 0 }
