package main

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"odradek/internal/ports"
	"odradek/torture/local"
)

// runAsMainEnv is an environment variable that makes the test binary run the command.
const runAsMainEnv = "ODRADEK_TEST_AS_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(runAsMainEnv) != "" {
		testLevel = os.Getenv("ODRADEK_TEST_LEVEL")
		main()
		return
	}
	os.Exit(m.Run())
}

func command(args ...string) *exec.Cmd {
	c := exec.Command(os.Args[0], args...)
	c.Env = append(os.Environ(), runAsMainEnv+"=1")
	return c
}

// brokers start the brokers against which the commands are tested. Each function starts one that
// runs until the end of the test, and returns its address.
var brokers = map[string]func(*testing.T) string{"odradek": func(t *testing.T) string { return startNode(t) }}

func forEachBroker(t *testing.T, test func(t *testing.T, addr string)) {
	for name, start := range brokers {
		t.Run(name, func(t *testing.T) { test(t, start(t)) })
	}
}

// odradekCLI runs commands against the broker at this address.
type odradekCLI string

func (at odradekCLI) exec(in string, args []string) (out, errs string, code int, err error) {
	c := command(append(args, "-b", string(at))...)
	var stdout, stderr bytes.Buffer
	c.Stdin, c.Stdout, c.Stderr = strings.NewReader(in), &stdout, &stderr
	err = c.Run()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		err = nil
	}
	return stdout.String(), stderr.String(), c.ProcessState.ExitCode(), err
}

// mustRun returns the output of a command that must succeed.
func (at odradekCLI) mustRun(t *testing.T, in string, args ...string) string {
	t.Helper()
	out, errs, code, err := at.exec(in, args)
	if code != 0 || err != nil {
		t.Fatalf("odradek %s: exit %d, %v\n%s", strings.Join(args, " "), code, err, errs)
	}
	return out
}

// mustFail returns the output of a command that must exit with the code want.
func (at odradekCLI) mustFail(t *testing.T, want int, in string, args ...string) (out, errs string) {
	t.Helper()
	out, errs, code, err := at.exec(in, args)
	if code != want || err != nil {
		t.Fatalf("odradek %s: exit %d, %v, wanted %d\n%s%s", strings.Join(args, " "), code, err, want, out, errs)
	}
	return out, errs
}

// startNode starts a node as a process. The test fails if it does not exit cleanly in the end. It
// returns the address of the client listener.
func startNode(t *testing.T, overrides ...string) string {
	t.Helper()
	return startNodeInDir(t, t.TempDir(), overrides...)
}

// startNodeInDir is like startNode, with a data directory that may have been used before.
func startNodeInDir(t *testing.T, data string, overrides ...string) string {
	t.Helper()
	args := []string{"--data", data}
	for _, o := range overrides {
		args = append(args, "--override", o)
	}
	return startNodeWith(t, args...).Addr
}

// startNodeWith is like startNode, with arguments for the command serve.
func startNodeWith(t *testing.T, args ...string) *local.Node {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	id, err := local.Alone()
	check(err)
	n, err := local.NewNode(os.Args[0], t.TempDir(), id)
	check(err)
	n.Args, n.Env = args, []string{runAsMainEnv + "=1"}
	check(n.Start())
	t.Cleanup(func() {
		check(n.Stop())
		if t.Failed() {
			t.Logf("the log of the node:\n%s", n.LogTail())
		}
	})
	check(n.AwaitReady(t.Context()))
	return n
}

// freeAddr returns a loopback address with a free port.
func freeAddr(t *testing.T) string {
	t.Helper()
	addrs, err := ports.ReserveAddrs(1)
	if err != nil {
		t.Fatal(err)
	}
	return addrs[0]
}
