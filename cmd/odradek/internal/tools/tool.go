package tools

import (
	"context"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"odradek/cmd/odradek/internal/options"
	"odradek/node/config"
	"odradek/node/controller"
)

// kafkaVersion is the release whose tools these are like. --version prints it.
const kafkaVersion = "4.4.0"

// Tool is one of Kafka's tools.
type Tool struct {
	options.Command
	Syntax options.Syntax

	check  func(*call) error // validates the options; may be nil
	run    func(*call) error
	report func(*call, error) int // prints an error of run, and returns the exit code; nil: call.fail

	stopsGracefully bool // a signal cancels the call's context, and does not kill the process

	// Kafka's tools differ in how they treat wrong command lines.
	usageFormat     string // prints all usage errors, without the help; "": with it
	badOptionFormat string // the same, only for the errors of the parser
	helpWithoutArgs bool   // for Argparse; all JOpt tools print their help then
	helpExitCode    int    // for Argparse, after --help; that of all JOpt tools is 1
	isShellScript   bool   // in Kafka; run gets the arguments without any checks
}

// All returns the tools, sorted by name.
func All() []*Tool {
	return []*Tool{
		&aclsTool, &brokerAPIVersionsTool, &clusterTool, &configsTool, &consoleConsumerTool, &consoleProducerTool,
		&consoleShareConsumerTool, &consumerGroupsTool, &consumerPerfTool, &deleteRecordsTool, &dumpLogTool,
		&featuresTool, &getOffsetsTool, &groupsTool, &leaderElectionTool, &logDirsTool, &metadataQuorumTool,
		&producerPerfTool, &reassignTool, &serverStartTool, &serverStopTool, &shareConsumerPerfTool, &shareGroupsTool,
		&storageTool, &topicsTool, &transactionsTool, &verifiableConsumerTool, &verifiableProducerTool,
		&verifiableShareConsumerTool,
	}
}

// Find returns the tool that a program's path names, with or without ".sh"; nil if there is none.
func Find(program string) *Tool {
	for _, t := range All() {
		if t.Name == strings.TrimSuffix(filepath.Base(program), ".sh") {
			return t
		}
	}
	return nil
}

// Process is what a tool gets from the program that runs it.
type Process struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer

	LoadConfig func(file string) (*config.Broker, error)            // reads a server.properties
	Format     func(*config.Broker, controller.FormatOptions) error // writes the files of a new node
	Serve      func(file string, overrides []string) error          // runs a node until a signal arrives
}

// Run runs the tool, and returns its exit code.
func (t *Tool) Run(ctx context.Context, p Process, args []string) int {
	c := &call{Process: p, ctx: ctx, tool: t, args: args}
	if t.stopsGracefully {
		return c.executeUntilSignal()
	}
	return c.execute()
}

// executeUntilSignal is execute, but the first signal cancels the context. The exit code is then
// 128 plus the number of the signal, like that of a JVM. Another signal kills the process, but not
// within the first second: timeout(1) sends each signal twice.
func (c *call) executeUntilSignal() int {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	c.ctx = ctx
	signals, done := make(chan os.Signal, 1), make(chan int)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	go func() { done <- c.execute() }()
	select {
	case code := <-done:
		return code
	case received := <-signals:
		time.AfterFunc(time.Second, func() { signal.Stop(signals) })
		cancel()
		<-done
		return 128 + int(received.(syscall.Signal))
	}
}

func (c *call) execute() int {
	t := c.tool
	var err error
	c.Values, err = options.Parse(&t.Command, t.Syntax, c.args)
	switch {
	case t.isShellScript:
		return c.finish(t.run(c))
	case c.Has("help") || (len(c.args) == 0 && (t.Syntax == options.JOpt || t.helpWithoutArgs)):
		return c.printHelp()
	case isType[options.UsageError](err) && t.badOptionFormat != "":
		return c.fail(failf(t.badOptionFormat, err))
	case err != nil:
		return c.finish(err)
	case c.Has("version"):
		c.println(kafkaVersion)
		return 0
	case t.check != nil:
		if err := t.check(c); err != nil {
			return c.fail(err)
		}
	}
	return c.finish(t.run(c))
}

// printHelp returns the exit code. Kafka's JOpt tools treat --help as a usage error.
func (c *call) printHelp() int {
	if c.tool.Syntax == options.JOpt {
		return c.fail(options.UsageError(c.tool.Summary))
	}
	c.printf("%s\n%s", c.Command.Summary, c.Command.Help(c.tool.Syntax))
	return choose(c.Has("help"), c.tool.helpExitCode, 0)
}
