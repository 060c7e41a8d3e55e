package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// usage holds the resources that a broker's processes have used since their start. Most of these
// figures do not depend on other load of the machine.
type usage struct {
	CPU         float64 // in microseconds
	Stolen      float64 // microseconds in which the hypervisor ran other machines
	Calls       float64 // system calls that read or write
	Switches    float64 // context switches
	Allocations float64 // 0 if the broker does not report them
	Allocated   float64 // in bytes
}

// costRow holds the resources used per request or record of a measurement.
type costRow struct {
	Measurement string
	Unit        string
	Values      [][]usage // by broker and round
}

func (c *costRow) add(at int, before, after usage, units float64) {
	c.Values[at] = append(c.Values[at], usage{
		CPU:         (after.CPU - before.CPU) / units,
		Stolen:      (after.Stolen - before.Stolen) / units,
		Calls:       (after.Calls - before.Calls) / units,
		Switches:    (after.Switches - before.Switches) / units,
		Allocations: (after.Allocations - before.Allocations) / units,
		Allocated:   (after.Allocated - before.Allocated) / units,
	})
}

// readUsage reads the kernel's counters of the processes, and the runtime metrics if available.
// Unreadable counters are 0.
func (b *broker) readUsage() (s usage) {
	for _, pid := range b.pids {
		s.addProcess(pid)
	}
	for _, addr := range b.debug {
		s.addRuntime(addr)
	}
	s.Stolen = stolenTime()
	return s
}

// clockTick is the unit of times in /proc/PID/stat in microseconds. USER_HZ is 100 on all systems
// that Go supports.
const clockTick = 10_000

func (s *usage) addProcess(pid int) {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, _ := strings.Cut(string(stat), ") ")
	if f := strings.Fields(rest); len(f) > 12 {
		s.CPU += (parseNumber(f[11]) + parseNumber(f[12])) * clockTick
	}
	io := readFields(fmt.Sprintf("/proc/%d/io", pid))
	s.Calls += io["syscr:"] + io["syscw:"]
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid))
	for _, name := range threads {
		t := readFields(name)
		s.Switches += t["voluntary_ctxt_switches:"] + t["nonvoluntary_ctxt_switches:"]
	}
}

// stolenTime returns the steal time of all processors since boot, in microseconds.
func stolenTime() float64 {
	stat, _ := os.ReadFile("/proc/stat")
	line, _, _ := strings.Cut(string(stat), "\n")
	if f := strings.Fields(line); len(f) > 8 {
		return parseNumber(f[8]) * clockTick
	}
	return 0
}

// readFields parses a file with lines of the form "name: number".
func readFields(name string) map[string]float64 {
	text, _ := os.ReadFile(name)
	all := map[string]float64{}
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) >= 2 {
			all[f[0]] = parseNumber(f[1])
		}
	}
	return all
}

func parseNumber(text string) float64 {
	x, _ := strconv.ParseFloat(text, 64)
	return x
}

func (s *usage) addRuntime(addr string) {
	resp, err := http.Get("http://" + addr + "/debug/cost")
	if err != nil {
		return
	}
	defer resp.Body.Close()
	var output struct {
		Allocations float64 `json:"allocations"`
		Allocated   float64 `json:"allocated_bytes"`
	}
	if json.NewDecoder(resp.Body).Decode(&output) == nil {
		s.Allocations += output.Allocations
		s.Allocated += output.Allocated
	}
}
