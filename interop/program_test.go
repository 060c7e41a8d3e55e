//go:build interop

package interop

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// program is a process that runs in the background until it is killed or the test ends.
type program struct {
	t      *testing.T
	cmd    *exec.Cmd
	dir    string        // has the files stdout and stderr
	exited chan struct{} // closed when the process has exited
}

// startBackground starts a program. Its standard error is printed if the test fails.
func startBackground(t *testing.T, command ...string) *program {
	t.Helper()
	p := &program{t: t, cmd: exec.Command(command[0], command[1:]...), dir: t.TempDir(), exited: make(chan struct{})}
	stdout, err := os.Create(filepath.Join(p.dir, "stdout"))
	must(t, err)
	defer stdout.Close()
	stderr, err := os.Create(filepath.Join(p.dir, "stderr"))
	must(t, err)
	defer stderr.Close()
	p.cmd.Stdout, p.cmd.Stderr = stdout, stderr
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, p.cmd.Start())
	go func() {
		_ = p.cmd.Wait() // the reason is in cmd.ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() {
		p.end(syscall.SIGKILL)
		if t.Failed() {
			t.Logf("%s says:\n%s", filepath.Base(command[0]), tail(p.output("stderr")))
		}
	})
	return p
}

// output returns what the program has written so far to "stdout" or "stderr".
func (p *program) output(stream string) []byte {
	text, err := os.ReadFile(filepath.Join(p.dir, stream))
	must(p.t, err)
	return text
}

// end sends a signal and waits until the process has exited.
func (p *program) end(signal syscall.Signal) {
	p.t.Helper()
	_ = p.cmd.Process.Signal(signal) // it may have exited
	select {
	case <-p.exited:
	case <-time.After(awaitTimeout):
		p.t.Fatalf("%s did not end within %v of the signal %q", p.cmd.Path, awaitTimeout, signal)
	}
}

// checkRunning fails the test if the process has exited.
func (p *program) checkRunning() {
	p.t.Helper()
	select {
	case <-p.exited:
		p.t.Fatalf("%s has ended: %v", p.cmd.Path, p.cmd.ProcessState)
	default:
	}
}

// smallJava returns the command for a Java class in a JVM that starts quickly.
func smallJava(t *testing.T, classes string, args ...string) []string {
	t.Helper()
	return append([]string{
		requireProgram(t, "java"), "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classes,
	}, args...)
}

// awaitSuccess calls check until it returns nil. After the timeout it fails the test with the last
// error.
func awaitSuccess(t *testing.T, timeout time.Duration, check func() error) {
	t.Helper()
	for start := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		err := check()
		if err == nil {
			return
		}
		if time.Since(start) > timeout {
			t.Fatalf("after %v: %v", timeout, err)
		}
	}
}
