package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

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

// meter measures the cost of requests.
type meter struct {
	cluster hostile.MeteredCluster
	last    hostile.Work // after the last request
}

// measure returns the cost of all nodes since the previous request has ended, until f has returned.
func (m *meter) measure(f func()) cost {
	if m.last == (hostile.Work{}) {
		m.last = m.cluster.Work()
	}
	f()
	before := m.last
	m.last = m.cluster.Work()
	return cost{m.last.CPU - before.CPU, m.last.Allocated - before.Allocated}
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
