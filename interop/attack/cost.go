package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/interop/local"
	"odradek/node/wire"
	"odradek/sim/hostile"
)

// The memory that a request without permissions may allocate in all nodes together, including garbage.
const (
	baseBytes    = 16 << 20
	bytesPerByte = 100 // for each byte of the request
)

// cost is what nodes have used.
type cost struct {
	cpu       time.Duration
	allocated int64 // bytes
}

// measure returns the cost of all nodes since the previous request has ended, until f has returned.
func (p *processes) measure(f func()) cost {
	if p.last == (cost{}) {
		p.last = p.totalCost()
	}
	f()
	before := p.last
	p.last = p.totalCost()
	return cost{p.last.cpu - before.cpu, p.last.allocated - before.allocated}
}

// totalCost returns the cost of all nodes since their start. A node that has ended counts as 0, and is
// reported by Err.
func (p *processes) totalCost() (sum cost) {
	for _, n := range p.Cluster.Nodes {
		sum.cpu += cpuTime(n.Pid())
		sum.allocated += allocatedBytes(n)
	}
	return sum
}

// cpuTime returns the user and system time of a process on Linux, or 0.
func cpuTime(pid int) (sum time.Duration) {
	const userField, tick = 11, 10 * time.Millisecond // after the name of the command; see proc(5)
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, isKnown := strings.Cut(string(stat), ") ")
	if !isKnown {
		return 0
	}
	for _, field := range strings.Fields(rest)[userField:][:2] {
		ticks, _ := strconv.Atoi(field)
		sum += time.Duration(ticks) * tick
	}
	return sum
}

func allocatedBytes(n *local.Node) int64 {
	resp, err := http.Get("http://" + n.Debug + "/debug/cost")
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	var metrics map[string]int64
	_ = json.NewDecoder(resp.Body).Decode(&metrics) // see totalCost
	return metrics["allocated_bytes"]
}

// costs are the most expensive requests of all seeds.
type costs struct {
	requests    int
	cpu, memory map[string]sample // the worst one for each role and API
}

// sample is the cost of a request.
type sample struct {
	cost
	text string
}

// add counts a request. It returns an error if the request has exceeded the limit for memory.
func (all *costs) add(o hostile.Options, r *hostile.Request, c cost) error {
	if all.requests == 0 {
		all.cpu, all.memory = map[string]sample{}, map[string]sample{}
	}
	all.requests++
	key := fmt.Sprint(o.Role, wire.KeyName(r.Body.Key()))
	s := sample{c, fmt.Sprintf("%6v %5d MiB  seed %d, %s: %.200s", c.cpu, c.allocated>>20, o.Seed, o.Role, r)}
	if c.cpu > all.cpu[key].cpu {
		all.cpu[key] = s
	}
	if c.allocated > all.memory[key].allocated {
		all.memory[key] = s
	}
	isDenied := o.Role == hostile.NoPermissions || o.Role == hostile.NoLogin
	if isDenied && c.allocated > baseBytes+int64(bytesPerByte*len(r.Frame)*(1+r.Copies)) {
		return fmt.Errorf("too-much-memory: %s", s.text)
	}
	return nil
}

// print prints the most expensive requests.
func (all *costs) print(out io.Writer) {
	printWorst(out, "CPU time", all.cpu, func(s sample) int64 { return int64(s.cpu) })
	printWorst(out, "allocated memory", all.memory, func(s sample) int64 { return s.allocated })
}

func printWorst(out io.Writer, title string, samples map[string]sample, size func(sample) int64) {
	const lines = 20
	sorted := slices.SortedFunc(maps.Values(samples), func(a, b sample) int { return cmp.Compare(size(b), size(a)) })
	for i, s := range sorted[:min(lines, len(sorted))] {
		if i == 0 {
			fmt.Fprintf(out, "\nMost %s, one request for each role and API:\n", title)
		}
		fmt.Fprintln(out, s.text)
	}
}
