package engine

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// BrokerReady is in the log of a broker that accepts clients.
const BrokerReady = "Transitioning from RECOVERY to RUNNING"

// Spec describes a container. All fields are optional.
type Spec struct {
	Names    []string          // in the network; the first is the host name
	Env      []string          // NAME=value
	Command  []string          // instead of the image's
	User     string            // UID:GID, instead of the image's
	Mounts   map[string]string // directories of the host, by their paths in the container
	Ports    []string          // HOST:CONTAINER
	ReadOnly bool              // only mounts and volumes can be written to
}

// Container is a started container. It is killed at the end of the test.
type Container struct {
	Spec
	Address string // IP address

	t              *testing.T
	cmd            *exec.Cmd // its child is process 1 of the container
	stdout, stderr *log
	exited         chan struct{}
}

// Run starts a container.
func Run(t *testing.T, spec Spec) *Container { return RunAll(t, []Spec{spec})[0] }

// RunAll starts containers that can resolve each other's names.
func RunAll(t *testing.T, specs []Spec) (all []*Container) {
	skipIfUnavailable(t)
	for _, spec := range specs {
		spec = spec.withDefaults(t)
		all = append(all, &Container{
			Spec:    spec,
			Address: attach(t, spec.Names),
			t:       t,
			stdout:  newLog(),
			stderr:  newLog(),
			exited:  make(chan struct{}),
		})
	}
	for _, c := range all {
		c.start()
	}
	return all
}

// withDefaults returns the spec with the settings of the image, and with new volumes.
func (s Spec) withDefaults(t *testing.T) Spec {
	if s.Names == nil {
		s.Names = []string{"container"}
	}
	if s.Command == nil {
		s.Command = image.command
	}
	mounts := map[string]string{"/etc/hosts": hostsFile}
	for _, path := range image.volumes {
		mounts[path] = NewVolume(t, path)
	}
	maps.Copy(mounts, s.Mounts)
	s.Env, s.User, s.Mounts = slices.Concat(image.env, s.Env), cmp.Or(s.User, image.user), mounts
	return s
}

// startScript returns the script that prepares the namespaces, and runs its arguments below root.
func (s Spec) startScript(root string) string {
	script := fmt.Sprintf("busybox hostname %q; mount --bind %q %[2]q; mount -t proc none %[2]q/proc\n",
		s.Names[0], root)
	for _, path := range slices.Sorted(maps.Keys(s.Mounts)) {
		script += fmt.Sprintf("mount --bind %q %q\n", s.Mounts[path], root+path)
	}
	if s.ReadOnly {
		script += fmt.Sprintf("mount -o remount,bind,ro %q\n", root)
	}
	return script + fmt.Sprintf(`exec chroot --userspec=%s %q /bin/env -i "$@"`, s.User, root)
}

func (c *Container) start() {
	args := []string{
		"--net=/run/netns/" + c.Address, "unshare", "--uts", "--mount", "--pid", "--fork", "sh", "-euc",
		c.startScript(NewVolume(c.t, "/")), "sh",
	}
	c.cmd = exec.Command("nsenter", slices.Concat(args, c.Env, c.Command)...)
	c.cmd.Stdout, c.cmd.Stderr, c.cmd.SysProcAttr = c.stdout, c.stderr, &syscall.SysProcAttr{Setpgid: true}
	var ports []io.Closer
	for _, p := range c.Ports {
		ports = append(ports, publish(c.t, c.Address, p))
	}
	must(c.t, c.cmd.Start())
	c.t.Cleanup(c.remove)
	go c.disconnectAfterExit(ports)
}

func (c *Container) disconnectAfterExit(ports []io.Closer) {
	defer close(c.exited)
	_ = c.cmd.Wait() // Container.Wait returns the exit code
	err := detach(c.Address)
	for _, p := range ports {
		err = errors.Join(err, p.Close())
	}
	if err != nil {
		c.t.Error(err)
	}
}

// remove kills the container, and adds its output to the log of the test.
func (c *Container) remove() {
	_ = syscall.Kill(-c.cmd.Process.Pid, syscall.SIGKILL) // it may have exited
	<-c.exited
	c.t.Logf("%s:\n%s%s", c.Names[0], c.stdout, c.stderr)
}

// pid returns the host's number for process 1 of a container that has logged something.
func (c *Container) pid() int {
	children, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", c.cmd.Process.Pid))
	must(c.t, err)
	pid, err := strconv.Atoi(strings.TrimSpace(string(children)))
	must(c.t, err)
	return pid
}

// Exec runs a script with the container's bash, and returns its output. The test fails if the
// script does.
func (c *Container) Exec(script string) string {
	c.t.Helper()
	uid, gid, _ := strings.Cut(c.User, ":")
	args := []string{
		"--target", strconv.Itoa(c.pid()), "--net", "--uts", "--mount", "--pid", "--root", "--wd", "--setuid", uid,
		"--setgid", gid, "/usr/bin/env", "-i",
	}
	return output(c.t, "", "nsenter", slices.Concat(args, c.Env, []string{"bash", "-ec", script})...)
}

// Stop sends SIGTERM to process 1, which must exit with code 0. It returns the standard output.
func (c *Container) Stop() string {
	c.t.Helper()
	must(c.t, syscall.Kill(c.pid(), syscall.SIGTERM))
	code, stdout := c.Wait()
	if code != 0 {
		c.t.Errorf("%s: exit code %d after SIGTERM", c.Names[0], code)
	}
	return stdout
}

// Wait waits until the container has exited.
func (c *Container) Wait() (code int, stdout string) {
	c.t.Helper()
	select {
	case <-c.exited:
	case <-time.After(timeout):
		c.t.Fatalf("%s has not exited after %v", c.Names[0], timeout)
	}
	return c.cmd.ProcessState.ExitCode(), c.stdout.String()
}
