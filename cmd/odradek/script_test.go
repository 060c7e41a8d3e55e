package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// TestScripts runs the scripts in testdata/scripts. Besides the commands of testscript they have
//
//	exits CODE ARGUMENTS...    runs odradek, which must exit with the code
func TestScripts(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata/scripts",
		Setup: func(e *testscript.Env) error {
			root, err := filepath.Abs(repository)
			e.Setenv("REPOSITORY", root)
			return errors.Join(err, installBinary(e, ""))
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits},
	})
}

// installBinary puts a script bin/odradek on the PATH. It runs the lines in prelude, and then this test binary as
// the command.
func installBinary(e *testscript.Env, prelude string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	bin := filepath.Join(e.WorkDir, "bin")
	e.Setenv(runAsMainEnv, "1")
	e.Setenv("PATH", bin+":"+e.Getenv("PATH"))
	text := fmt.Appendf(nil, "#!/bin/sh\n%s\nexec '%s' \"$@\"\n", prelude, self)
	syscall.ForkLock.RLock() // a process that inherits the open file would make it busy
	defer syscall.ForkLock.RUnlock()
	return errors.Join(os.MkdirAll(bin, 0o755), os.WriteFile(filepath.Join(bin, "odradek"), text, 0o755))
}

func exits(ts *testscript.TestScript, _ bool, args []string) {
	code := 0
	err := ts.Exec("odradek", args[1:]...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code, err = exit.ExitCode(), nil
	}
	ts.Check(err)
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("the exit code is %d", code)
	}
}
