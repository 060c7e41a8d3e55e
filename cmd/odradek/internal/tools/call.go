package tools

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"sync"
	"time"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/options"
)

// call is one run of a tool.
type call struct {
	Process
	*options.Values
	ctx  context.Context
	tool *Tool
	args []string

	admin    *client.Admin // set by withAdmin
	printing sync.Mutex    // callbacks of clients print, too
}

// write ignores errors, as Kafka's tools do. A closed pipe ends the process with SIGPIPE.
func (c *call) write(w io.Writer, text string) {
	c.printing.Lock()
	defer c.printing.Unlock()
	_, _ = io.WriteString(w, text)
}

func (c *call) printf(format string, args ...any) { c.write(c.Stdout, fmt.Sprintf(format, args...)) }

func (c *call) println(line string) { c.write(c.Stdout, line+"\n") }

// notef prints a line on standard error.
func (c *call) notef(format string, args ...any) {
	c.write(c.Stderr, fmt.Sprintf(format, args...)+"\n")
}

// logf prints a line on standard error in the format of the log of Kafka's tools.
func (c *call) logf(level, format string, args ...any) {
	c.notef("[%s] %s %s", time.Now().Format("2006-01-02 15:04:05,000"), level, fmt.Sprintf(format, args...))
}

// firstGiven returns the first of these options that was given, or "".
func (c *call) firstGiven(names ...string) string { return cmp.Or(c.Among(names...)...) }

// millis returns an option that is given in milliseconds. Very long durations are cut.
func (c *call) millis(name string) time.Duration {
	return time.Duration(min(c.Long(name), math.MaxInt64/int64(time.Second))) * time.Millisecond
}

// actions are the functions of a tool, by the option or subcommand that selects them.
type actions map[string]func(*call) error

// byOption runs the action whose option was given. The tool has checked that there is exactly one.
func (a actions) byOption(c *call) error { return a[c.firstGiven(sortedKeys(a)...)](c) }

// bySubcommand runs the action of the subcommand.
func (a actions) bySubcommand(c *call) error { return a[c.Command.Name](c) }
