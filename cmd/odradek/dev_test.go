package main

import (
	"bufio"
	"io"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"odradek/internal/ports"
)

// awaitLines reads lines until each of the texts has appeared, in order. It returns all lines
// read.
func awaitLines(t *testing.T, lines *bufio.Scanner, texts ...string) (seen string) {
	t.Helper()
	for len(texts) > 0 && lines.Scan() {
		seen += lines.Text() + "\n"
		if strings.Contains(lines.Text(), texts[0]) {
			texts = texts[1:]
		}
	}
	if len(texts) > 0 {
		t.Fatalf("no line has %q:\n%s", texts[0], seen)
	}
	return seen
}

// freePorts returns a port P such that P to P+nodes-1, and the controller and HTTP ports above them,
// are free.
func freePorts(t *testing.T, nodes int) int {
	t.Helper()
	var offsets []int
	for i := range nodes {
		offsets = append(offsets, i, i+100, i+312)
	}
	port, err := ports.Reserve(offsets)
	if err != nil {
		t.Fatal(err)
	}
	return port
}

func TestDevelopmentClusterReportsExitsAndStopsTogether(t *testing.T) {
	port := freePorts(t, 3)
	dir := t.TempDir()
	c := command("dev", "--nodes", "3", "--data", dir, "--port", strconv.Itoa(port))
	r, w := io.Pipe()
	c.Stdout, c.Stderr = w, w
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Process.Kill() }() // if the test failed
	lines := bufio.NewScanner(r)
	seen := awaitLines(t, lines, "ready at", "ready at", "ready at")
	pid := regexp.MustCompile(`node 3 \| started at .*, process (\d+)`).FindStringSubmatch(seen)
	if pid == nil {
		t.Fatalf("node 3 does not say its process:\n%s", seen)
	}
	at := odradekCLI("127.0.0.1:" + strconv.Itoa(port))
	at.mustRun(t, "", "topic", "create", "kept")
	shown := at.mustRun(t, "", "cluster", "describe")
	for _, want := range []string{
		"Controller: node ", "follower", "in service", "1 in 1 topics; 0 under-replicated, 0 offline",
	} {
		if !strings.Contains(shown, want) {
			t.Errorf("the description lacks %q:\n%s", want, shown)
		}
	}
	got := at.mustRun(t, "", "topic", "describe", "kept", "--lag")
	if !strings.Contains(got, ":0,") || !strings.Contains(got, "LeaderEpoch: 0") {
		t.Errorf("described as %s", got)
	}
	if got := at.mustRun(t, "", "topic", "describe", "--under-replicated-partitions"); got != "" {
		t.Errorf("under-replicated: %s", got)
	}
	number, _ := strconv.Atoi(pid[1])
	if err := syscall.Kill(number, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	awaitLines(t, lines, "node 3 | EXITED: signal: killed", "serve --data")
	if err := c.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	go func() {
		for lines.Scan() {
		}
	}()
	exited := make(chan error, 1)
	go func() { exited <- c.Wait() }()
	select {
	case err := <-exited:
		if err != nil {
			t.Errorf("it ended: %v", err)
		}
	case <-time.After(30 * time.Second):
		t.Error("it did not end")
	}
}

func TestADevelopmentClusterKeepsItsSize(t *testing.T) {
	dir := t.TempDir()
	startNodeInDir(t, dir+"/1")
	out, err := command("dev", "--nodes", "3", "--data", dir).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "of a cluster of 1 nodes") {
		t.Errorf("%v: %s", err, out)
	}
}
