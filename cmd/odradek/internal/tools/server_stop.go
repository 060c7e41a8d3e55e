package tools

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"odradek/cmd/odradek/internal/container"
	"odradek/cmd/odradek/internal/options"
)

var serverStopTool = Tool{
	Command: options.Command{
		Name:    "kafka-server-stop",
		Summary: "Send $SIGNAL, or TERM, to the nodes that kafka-server-start runs on this machine.",
		Table: `
	--node-id <id>          Stop only the node with this node.id.
	--process-role <roles>  Stop only nodes with exactly these process.roles.`,
	},
	run:           stopServers,
	isShellScript: true,
}

func stopServers(c *call) error {
	_, optionsErr := options.Parse(c.Command, options.JOpt, c.args)
	number, signalErr := stopSignal()
	servers, listErr := findServers()
	err := cmp.Or(optionsErr, usageIf(c.Has("help", "version"), "%s", c.Command.Summary), signalErr, listErr)
	if err != nil {
		return err
	}
	if c.Count("node-id", "process-role") == 2 {
		c.println("When both node-id and process-role are provided, the value for node-id will take precedence")
	}
	if len(servers) == 0 {
		c.println("No kafka server to stop")
		return errReported
	}
	return errors.Join(mapped(servers, func(s serverProcess) error { return s.stopIfSelected(c, number) })...)
}

func stopSignal() (syscall.Signal, error) {
	name := cmp.Or(os.Getenv("SIGNAL"), "TERM")
	if n, err := strconv.Atoi(name); err == nil {
		return syscall.Signal(n), nil
	}
	number := unix.SignalNum("SIG" + strings.TrimPrefix(strings.ToUpper(name), "SIG"))
	return number, failIf(number == 0, "SIGNAL=%s is not a signal: use a name like TERM or KILL", name)
}

// serverProcess is a running node.
type serverProcess struct {
	pid  int
	args []string // of kafka-server-start
}

func (s serverProcess) stopIfSelected(c *call, number syscall.Signal) error {
	if by := c.firstGiven("node-id", "process-role"); by != "" {
		value, err := s.property(choose(by == "node-id", "node.id", "process.roles"))
		if err != nil {
			c.logf("WARN", "Process %d is not stopped, because its configuration cannot be read: %v", s.pid, err)
		}
		if err != nil || value != c.Text(by) {
			return nil
		}
	}
	err := ignore(syscall.Kill(s.pid, number), syscall.ESRCH)
	return failIf(err != nil, "Process %d is not stopped: %v", s.pid, err)
}

// property returns a value of the node's configuration.
func (s serverProcess) property(key string) (string, error) {
	started, err := options.Parse(&serverStartCommand, options.JOpt, s.args)
	if err != nil {
		return "", err
	}
	file, workDir := cmp.Or(started.Operands...), fmt.Sprintf("/proc/%d/cwd/", s.pid)
	if _, err := os.Stat(workDir); err == nil && !filepath.IsAbs(file) {
		file = workDir + file
	}
	started.Set("file", file)
	all, err := (&call{Values: started}).properties("file", "override")
	return strings.TrimSpace(all[key]), err
}

func findServers() (all []serverProcess, _ error) {
	processes, err := commandLines()
	for _, pid := range sortedKeys(processes) {
		args := processes[pid]
		if len(args) > 2 && args[1] == "tools" {
			args = args[2:]
		}
		switch name := strings.TrimSuffix(filepath.Base(args[0]), ".sh"); {
		case name == serverStartCommand.Name:
			all = append(all, serverProcess{pid, args[1:]})
		case name == "odradek" && slices.Index(args, "container") == 1:
			all = append(all, serverProcess{pid, []string{container.FinalFile}})
		}
	}
	return all, err
}

// commandLines returns the arguments of all processes by their ids. Each has at least one.
func commandLines() (map[int][]string, error) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is valid
	if len(files) == 0 {
		return commandLinesFromPS()
	}
	all := map[int][]string{}
	for _, file := range files {
		text, _ := os.ReadFile(file) // empty if the process has ended
		if pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file))); err == nil {
			all[pid] = strings.Split(strings.TrimSuffix(string(text), "\x00"), "\x00")
		}
	}
	return all, nil
}

// commandLinesFromPS is for systems without /proc, such as macOS.
func commandLinesFromPS() (map[int][]string, error) {
	text, err := exec.Command("ps", "axww", "-o", "pid=", "-o", "args=").Output()
	all := map[int][]string{}
	for line := range strings.Lines(string(text)) {
		number, args, ok := strings.Cut(strings.TrimSpace(line), " ")
		if pid, err := strconv.Atoi(number); err == nil && ok {
			all[pid] = strings.Fields(args)
		}
	}
	return all, err
}
