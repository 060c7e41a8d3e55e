// Command odradek is the broker and its command line tools in one binary.
//
//	serve, format, adopt, dev, container          run a node or a local cluster
//	cluster, topic, group, transaction            client commands, like Kafka's own tools
//	produce, consume, dead-letters, acl, streams
//	tools                                         Kafka's tools; also run through links with their names
//	chaos                                         faults and checks for applications, with dev --faults
//	bench                                         performance of any Kafka-compatible broker
//	torture                                       test of any Kafka-compatible cluster
//	sim, check, maelstrom                         tests: simulator, history checker, Maelstrom
//
// Each command has a file of its name. Start reading at serve.go, which connects the
// configuration, the broker's state machines (node/broker) and the real world (node/host).
package main

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/alecthomas/kong"

	"odradek/maelstrom"
)

// commands lists the subcommands. Each is implemented in a file of its name.
type commands struct {
	VersionFlag kong.VersionFlag `name:"version" help:"Print the version."`

	Serve     serveCmd     `cmd:"" group:"nodes" help:"Run a broker, a controller, or both."`
	Dev       devCmd       `cmd:"" group:"nodes" help:"Run a local cluster for development."`
	Format    formatCmd    `cmd:"" group:"nodes" help:"Format the log directories of a node, unless it has controller.quorum.voters."`
	Adopt     adoptCmd     `cmd:"" group:"nodes" help:"Take over the directories of a stopped Kafka node, or give them back."`
	Container containerCmd `cmd:"" group:"nodes" help:"Run a node from KAFKA_* variables, as the container image does."`

	Sim       simCmd       `cmd:"" group:"verify" help:"Test the broker under faults in the deterministic simulator."`
	Torture   tortureCmd   `cmd:"" group:"verify" help:"Test a real cluster of any Kafka-compatible broker, with or without faults."`
	Check     checkCmd     `cmd:"" group:"verify" help:"Check a recorded history of the simulator, Jepsen or Maelstrom."`
	Chaos     chaosCmd     `cmd:"" group:"verify" help:"Cause faults in a development cluster, and check an application."`
	Maelstrom maelstromCmd `cmd:"" group:"verify" help:"Run a node under Maelstrom, over standard input and output."`
	Bench     benchCmd     `cmd:"" group:"verify" help:"Measure the performance of a broker."`

	Topic   topicCmd   `cmd:"" group:"records" help:"Create, list, describe, alter and delete topics."`
	Produce produceCmd `cmd:"" group:"records" help:"Produce the lines of standard input as records."`
	Consume consumeCmd `cmd:"" group:"records" help:"Consume and print records."`

	DeadLetters deadLettersCmd `cmd:"" group:"records" help:"List the dead letters of share groups, and publish them again."`

	Cluster     clusterCmd     `cmd:"" group:"operate" help:"Show cluster health; balance, drain and remove brokers; manage voters."`
	Backup      backupCmd      `cmd:"" group:"operate" help:"Flush, list and verify the backups in an object store."`
	Group       groupCmd       `cmd:"" group:"operate" help:"List and describe groups, reset their offsets, delete them."`
	Transaction transactionCmd `cmd:"" group:"operate" help:"List and describe transactions, and abort those that hang."`
	ACL         aclCmd         `cmd:"" group:"operate" name:"acl" help:"Explain why a client may or may not do something."`
	Streams     streamsCmd     `cmd:"" group:"operate" help:"Reset a stream processing application."`
	Tools       toolsCmd       `cmd:"" group:"operate" help:"Run or install Kafka's command line tools, such as kafka-topics."`
	Version     versionCmd     `cmd:"" group:"operate" help:"Print the version."`
}

// commandGroups are the headings in the help.
var commandGroups = []kong.Group{
	{Key: "nodes", Title: "Run nodes:"},
	{Key: "verify", Title: "Test and verify:"},
	{Key: "records", Title: "Write and read records:"},
	{Key: "operate", Title: "Operate a cluster:"},
}

const description = `A simulation and verification suite for replicated logs, and a broker that speaks Kafka's protocol.

Begin with "odradek serve" or "odradek sim --seed 71".`

// usageExitCodes replace kong's code for wrong arguments in the commands whose help lists all their exit codes.
var usageExitCodes = map[string]int{
	"torture": exitTortureUnusable, "check": exitUnreadableHistory, "chaos": exitChaosFailed,
}

func main() {
	if tool, args := findTool(os.Args); tool != nil {
		os.Exit(tool.Run(context.Background(), toolProcess(os.Stdin, os.Stdout, os.Stderr), args))
	}
	parser, args := newParser(), os.Args[1:]
	if len(args) == 0 || args[0] == "help" {
		args = append(args[min(1, len(args)):], "--help")
	}
	ctx, err := parser.Parse(args)
	if code, isDocumented := usageExitCodes[args[0]]; err != nil && isDocumented {
		err = exitError{code, err.Error()}
	}
	parser.FatalIfErrorf(err)
	err = ctx.Run()
	if exit, ok := errors.AsType[exitError](err); ok && exit.text == "" {
		os.Exit(exit.code)
	}
	parser.FatalIfErrorf(err)
}

func newParser() *kong.Kong {
	return kong.Must(&commands{Sim: simCmd{Workloads: workloadFlags()}},
		kong.Name("odradek"), kong.Description(description),
		kong.ExplicitGroups(slices.Concat(commandGroups, simFlagGroups, tortureFlagGroups)),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true, WrapUpperBound: 120}),
		kong.WithHyphenPrefixedParameters(true), // for values such as -1
		kong.Vars{"ack_timeout": maelstrom.DefaultAckTimeout.String(), "version": versionLine()})
}

// exitError ends the command with the given exit code. Without a text nothing more is printed.
type exitError struct {
	code int
	text string
}

func (e exitError) Error() string { return e.text }

// ExitCode returns the exit code of the process; kong calls it.
func (e exitError) ExitCode() int { return e.code }
