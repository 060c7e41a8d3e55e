// Command campaign runs many seeds of maelstrom/harness and reports invalid runs.
//
//	go run ./maelstrom/campaign -bin bin/odradek -seeds 50
//
// It exits with 1 if a run was invalid. The logs of the nodes and the histories of invalid
// runs are written to the directory given by -keep.
package main

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"odradek/maelstrom/harness"
)

// latencies are those that Maelstrom's own tests use. The seed selects one.
var latencies = []harness.Latency{
	{}, {Mean: 10 * time.Millisecond}, {Mean: 10 * time.Millisecond, Exponential: true},
	{Mean: 100 * time.Millisecond, Exponential: true}, {Mean: 100 * time.Millisecond},
}

// workloads take turns, by the seed.
var workloads = []string{"kafka", "txn-list-append", "kafka", "lin-kv"}

// campaign holds the flags and the results of all runs.
type campaign struct {
	bin       string
	workload  string
	outputDir string
	duration  time.Duration
	parallel  int

	mu       sync.Mutex
	finished int
	failures []string
	total    int
	totals   totals
}

func main() {
	c := &campaign{}
	flag.StringVar(&c.bin, "bin", "bin/odradek", "odradek binary to run")
	flag.StringVar(&c.outputDir, "keep", "bin/maelstrom", "directory for node logs and histories of invalid runs")
	flag.DurationVar(&c.duration, "for", 10*time.Second, "duration of each run")
	flag.IntVar(&c.parallel, "parallel", 3, "number of concurrent runs")
	flag.StringVar(&c.workload, "workload", "", "kafka, lin-kv or txn-list-append; empty: all in turn")
	seeds := flag.Int("seeds", 50, "number of seeds")
	first := flag.Int("first", 0, "first seed")
	sizes := flag.String("nodes", "1,3,5", "cluster sizes, separated by commas; each seed runs with each size")
	flag.Parse()
	nodes, err := parseInts(*sizes)
	if c.workload != "" && !slices.Contains(workloads, c.workload) {
		err = fmt.Errorf("unknown workload %q: use kafka, lin-kv or txn-list-append", c.workload)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	c.total = *seeds * len(nodes)
	fmt.Printf("%d runs of %v with %s nodes and network partitions; logs in %s\n",
		c.total, c.duration, *sizes, c.outputDir)
	if !c.runAll(*first, *seeds, nodes) {
		os.Exit(1)
	}
}

func parseInts(text string) (all []int, err error) {
	for part := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(part)
		if err != nil {
			return nil, err
		}
		all = append(all, n)
	}
	return all, nil
}

// runAll runs each seed with each number of nodes, several at a time, and prints the totals. It
// reports whether all runs were valid.
func (c *campaign) runAll(first, seeds int, nodes []int) bool {
	free := make(chan struct{}, c.parallel)
	var running sync.WaitGroup
	for seed := first; seed < first+seeds; seed++ {
		for _, n := range nodes {
			free <- struct{}{}
			running.Go(func() {
				c.runOne(uint64(seed), n)
				<-free
			})
		}
	}
	running.Wait()
	fmt.Printf("%s\n%d of %d runs are valid\n", &c.totals, c.finished-len(c.failures), c.total)
	return len(c.failures) == 0
}

// progressEvery is the number of runs between two lines of progress.
const progressEvery = 10

// runOne runs one seed.
func (c *campaign) runOne(seed uint64, nodes int) {
	dir := filepath.Join(c.outputDir, fmt.Sprintf("%d-%d", seed, nodes))
	o := harness.Options{
		Command:           []string{c.bin, "maelstrom"},
		Nodes:             nodes,
		Seed:              seed,
		Latency:           latencies[seed%uint64(len(latencies))],
		PartitionInterval: 4 * time.Second,
		Duration:          c.duration,
		Workers:           4 * nodes,
		Rate:              100,
		LogDir:            dir,
	}
	err := os.MkdirAll(dir, 0o755)
	valid, text := false, ""
	if err == nil {
		valid, text, err = c.run(o, cmp.Or(c.workload, workloads[seed%uint64(len(workloads))]))
	}
	if err != nil {
		text = err.Error()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.finished++
	if !valid {
		c.failures = append(c.failures, text)
		fmt.Printf("%s: %s\n  see %s\n", o.Name(), text, dir)
	}
	if c.finished%progressEvery == 0 {
		fmt.Printf("%d of %d runs are done, %d invalid\n", c.finished, c.total, len(c.failures))
	}
}

func (c *campaign) run(o harness.Options, workload string) (valid bool, text string, err error) {
	if workload == "lin-kv" {
		out, err := harness.RunLinKV(o)
		if err != nil {
			return false, "", err
		}
		c.addTotals(out.Completed, out.Uncertain, out.Messages, out.LostMessages)
		return out.Valid(), out.String(), nil
	}
	run := harness.Run
	if workload == "txn-list-append" {
		run = harness.RunListAppend
	}
	out, err := run(o)
	if err != nil {
		return false, "", err
	}
	s := out.Result.Stats
	c.addTotals(s.Acked+s.Fetches, s.Indeterminate, out.Messages, out.LostMessages)
	if !out.Valid() {
		err = writeHistory(out, filepath.Join(o.LogDir, "history"))
	}
	return out.Valid(), out.String(), err
}

// writeHistory writes the client operations of a run, one per line.
func writeHistory(out *harness.Outcome, name string) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	defer f.Close()
	return out.History.WriteLines(f)
}

// totals sums the operations and messages of all runs.
type totals struct{ completed, uncertain, messages, lostMessages int }

func (t *totals) String() string {
	return fmt.Sprintf("%d operations, %d with unknown outcome; %d messages between nodes, %d of them lost",
		t.completed, t.uncertain, t.messages, t.lostMessages)
}

func (c *campaign) addTotals(good, uncertain, messages, lost int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.totals.completed, c.totals.uncertain = c.totals.completed+good, c.totals.uncertain+uncertain
	c.totals.messages, c.totals.lostMessages = c.totals.messages+messages, c.totals.lostMessages+lost
}
