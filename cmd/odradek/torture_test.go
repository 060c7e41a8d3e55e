package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestTortureWritesTheReportsOfALocalRun(t *testing.T) {
	t.Parallel()
	dir, temporary := t.TempDir(), t.TempDir()
	run := command("torture", "--local", "odradek", "--nodes", "1", "--workloads", "log,transactions", "--rate", "100",
		"--plan", "kill 1; heal 1; recover; wait 1s", "--json", "r.json", "--junit", "r.xml", "--report", "r.html",
		"--history", "r.jsonl")
	run.Dir, run.Env = dir, append(run.Env, "TMPDIR="+temporary)
	out, err := run.CombinedOutput()
	if left, _ := os.ReadDir(temporary); err != nil || !bytes.Contains(out, []byte("\nvalid: ")) || len(left) > 0 {
		t.Fatalf("%v; left: %v\n%s", err, left, out)
	}
	read := func(name string) []byte {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // its content is checked
		return text
	}
	var r struct {
		Passed int
		Runs   []struct{ Torture tortureDetails }
	}
	err = json.Unmarshal(read("r.json"), &r)
	if err != nil || r.Passed != 1 || r.Runs[0].Torture.Faults[0].Unavailable["log"] == 0 {
		t.Errorf("%v: %s", err, read("r.json"))
	}
	for name, want := range map[string]string{"r.xml": `tests="1" failures="0"`, "r.html": "odradek torture --local"} {
		if !bytes.Contains(read(name), []byte(want)) {
			t.Errorf("%s lacks %s", name, want)
		}
	}
	if out, err := command("check", filepath.Join(dir, "r.jsonl"), "--report", "").CombinedOutput(); err != nil {
		t.Errorf("the history does not pass again: %v\n%s", err, out)
	}
}

func TestTortureHealsAndCleansUpAfterCtrlC(t *testing.T) {
	t.Parallel()
	addr := startNode(t, "offsets.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0")
	script := filepath.Join(t.TempDir(), "script")
	if err := os.WriteFile(script, []byte("#!/bin/sh\necho \"script $*\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	run := command("torture", "-b", addr, "--workloads", "classic", "--nemesis", script, "--plan", "kill 1; wait 1h")
	run.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	stderr, err := run.StderrPipe()
	if err == nil {
		err = run.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	output := ""
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		output += lines.Text() + "\n"
		if lines.Text() == "script kill 1" || strings.HasPrefix(lines.Text(), "interrupted") {
			_ = syscall.Kill(-run.Process.Pid, syscall.SIGINT) // like a terminal; it may have exited
		}
	}
	_ = run.Wait() // the exit code is checked
	if run.ProcessState.ExitCode() != exitTortureUnusable || !strings.Contains(output, "script heal 1 kill\n") {
		t.Errorf("%v:\n%s", run.ProcessState, output)
	}
	for _, kind := range []string{"topic", "group"} {
		if left := odradekCLI(addr).mustRun(t, "", kind, "list"); strings.Contains(left, "torture") {
			t.Errorf("left: %s", left)
		}
	}
}

func TestTortureGivesTheReasonIfItCannotRun(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"":                               "either --bootstrap-server or --local",
		"-b x --faults kill":             "need --nemesis",
		"-b x --nemesis ./missing":       "path of a program",
		"-b " + freeAddr(t):              "no bootstrap server is reachable",
		"--local odradek --faults flood": `unknown fault "flood"`,
		"--local odradek --faults flip-bit,power-cut": "need different file systems",
		"--local odradek --workloads x":               `unknown workload "x"`,
		"--local odradek --for soon":                  "expected duration",
		"--local odradek --nodes 101":                 "100 or less",
		"--local odradek --plan=":                     "must not be empty",
		"--local odradek --faults=":                   "must not be empty",
		"-b x --nemesis=":                             "must not be empty",
		"--bootstrap-server=":                         "--bootstrap-server is empty",
		"--local odradek --json /no/x":                "cannot write a file",
	} {
		run := command(append([]string{"torture"}, strings.Fields(args)...)...)
		out, _ := run.CombinedOutput() // the exit code is checked
		if run.ProcessState.ExitCode() != exitTortureUnusable || !bytes.Contains(out, []byte(want)) {
			t.Errorf("%s: %v: %s", args, run.ProcessState, out)
		}
	}
}
