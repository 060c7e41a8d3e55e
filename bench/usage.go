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

// usage holds the resources that a broker's processes have used. They hardly depend on other load of the machine.
type usage struct {
	cpu         float64 // in microseconds
	allocations float64 // 0 if the broker does not report them
	allocated   float64 // in bytes
}

func (u usage) since(before usage) usage {
	return usage{u.cpu - before.cpu, u.allocations - before.allocations, u.allocated - before.allocated}
}

// readUsage returns the usage since the start of the processes. Unreadable counters are 0.
func (b *broker) readUsage() (u usage) {
	for _, n := range b.Nodes {
		_, cpu := readStat(fmt.Sprintf("/proc/%d/stat", n.Pid()))
		u.cpu += cpu
		if n.Debug != "" {
			u.addRuntime(n.Debug)
		}
	}
	return u
}

func (u *usage) addRuntime(addr string) {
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
		u.allocations += output.Allocations
		u.allocated += output.Allocated
	}
}

// compilerTime returns the CPU time of the compiler threads of the JVMs, in microseconds.
func (b *broker) compilerTime() (sum float64) {
	for _, n := range b.Nodes {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", n.Pid())) // the pattern is valid
		for _, file := range threads {
			if name, cpu := readStat(file); strings.Contains(name, "Compiler") {
				sum += cpu
			}
		}
	}
	return sum
}

// residentBytes returns the resident memory of a broker's processes, or 0 if it is unknown.
func (b *broker) residentBytes() (sum float64) {
	for _, n := range b.Nodes {
		sum += readFields(fmt.Sprintf("/proc/%d/status", n.Pid()))["VmRSS:"] * 1024
	}
	return sum
}

// clockTick is the unit of times in /proc/PID/stat in microseconds. USER_HZ is 100 on all systems
// that Go supports.
const clockTick = 10_000

// readStat returns the id with the name, and the CPU time in microseconds, of a process or thread.
func readStat(file string) (name string, cpu float64) {
	stat, _ := os.ReadFile(file)
	name, rest, _ := strings.Cut(string(stat), ") ")
	if f := strings.Fields(rest); len(f) > 12 {
		cpu = (parseNumber(f[11]) + parseNumber(f[12])) * clockTick
	}
	return name, cpu
}

// stolenTime returns the time since boot in which the host of a virtual machine did not run its processors, in
// microseconds.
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
