//go:build !linux

package dev

import "os/exec"

// terminateWithParent does nothing: on this system a child survives a killed parent.
func terminateWithParent(*exec.Cmd) {}
