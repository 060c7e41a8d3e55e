// Command bench measures the library beside Kafka Streams, on one Odradek node. It needs Linux.
//
//	write the input --> for each library: start a process, which ends after its last result --> table
//
// Times include the start of the process. CPU time and peak memory are those of this process,
// without the broker. Both libraries process exactly once, on two threads, without compression.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"odradek/conformance"
	"odradek/torture/local"
)

var (
	binary  = flag.String("odradek", "../../bin/odradek", "the broker's binary")
	records = flag.Int("records", 10_000_000,
		"input records, or a tenth for backlog3; the state to restore has 100 bytes for each")
	cases = flag.String("cases", "wordcount,keys,join,restore,backlog3,backlog30",
		"what to measure; the backlogs only with go")
	libraries = flag.String("libraries", "go,java",
		"go, java, java-cached (with the record cache, which drops intermediate counts)")
)

func main() {
	var err error
	flag.Parse()
	if flag.NArg() > 0 {
		err = runApplication(flag.Args())
	} else {
		for name := range strings.SplitSeq(*cases, ",") {
			err = errors.Join(err, measureCase(name))
		}
	}
	if err != nil {
		log.Fatal(err)
	}
}

// trial is one case, with its own broker.
type trial struct{ name, dir, addr string }

func measureCase(name string) (err error) {
	dir, err := os.MkdirTemp("", "streams-bench")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	cluster, err := local.Start(context.Background(),
		local.Setup{Binary: *binary, Dir: dir, Nodes: 1, Properties: map[string]string{
			"group.initial.rebalance.delay.ms": "0", "log.cleaner.enable": "false",
			"log.retention.ms": "-1", // the backlogs are older than the default
		}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Stop()) }()
	t := trial{name, dir, cluster.Nodes[0].Addr}
	results, err := t.writeInput()
	for library := range strings.SplitSeq(*libraries, ",") {
		if err == nil && (library == "go" || !strings.HasPrefix(name, "backlog")) {
			err = t.measure(library, results)
		}
		if err == nil && name == "restore" {
			err = t.measure(library, 0)
		}
	}
	return err
}

var peakMemory = regexp.MustCompile(`VmHWM:\s*(\d+) kB`)

// measure runs an application with an empty directory, and prints a row. With 0 results it ends
// when it has restored its state.
func (t trial) measure(library string, results int) error {
	command, err := t.command(library)
	if err != nil {
		return err
	}
	state := filepath.Join(t.dir, "state")
	cmd := exec.Command(command[0], append(command[1:], library, t.name, t.addr, state, fmt.Sprint(results))...)
	cmd.Env = append(os.Environ(), "GOMAXPROCS=2", "GOGC=100")
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	start := time.Now()
	out, err := cmd.CombinedOutput()
	wall, peak := time.Since(start), peakMemory.FindSubmatch(out)
	if err != nil || peak == nil {
		return fmt.Errorf("%s with %s: %v\n%s", t.name, library, err, out)
	}
	if t.name == "restore" && results > 0 {
		t.name = "load"
	}
	kB, _ := strconv.Atoi(string(peak[1])) // digits
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	fmt.Printf("%-10s %-12s %7.1f s wall %7.1f s CPU %6d MiB\n", t.name, library, wall.Seconds(), cpu.Seconds(), kB>>10)
	return os.RemoveAll(state)
}

func (t trial) command(library string) ([]string, error) {
	if library == "go" {
		return []string{os.Args[0]}, nil
	}
	jars, err := conformance.FetchJars(context.Background(), "kafka-streams-"+conformance.KafkaVersion,
		conformance.Artifact{Group: "org.apache.kafka", Name: "kafka-streams", Version: conformance.KafkaVersion})
	if err != nil {
		return nil, err
	}
	classes := t.dir + ":" + filepath.Join(jars, "*")
	if out, err := exec.Command("javac", "-cp", classes, "-d", t.dir, "bench/Bench.java").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("javac: %w\n%s", err, out)
	}
	return []string{"java", "-cp", classes, "Bench"}, nil
}
