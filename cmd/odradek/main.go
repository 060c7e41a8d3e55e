// Command odradek is the broker and its command line tools in one binary.
//
//	serve, format, dev, container                 run a node or a local cluster
//	cluster, topic, group, transaction            client commands, like Kafka's own tools
//	produce, consume, acl, streams
//	tools                                         Kafka's tools; also run through links with their names
//	bench                                         performance of any Kafka-compatible broker
//	sim, check, mutants, maelstrom                tests: simulator, history checker, Maelstrom
//
// Each command has a file of its name. Start reading at serve.go, which connects the
// configuration, the broker's state machines (node/broker) and the real world (node/host).
package main

import (
	"context"
	"os"

	"github.com/alecthomas/kong"

	"odradek/maelstrom"
)

// commands lists the subcommands. Each is implemented in a file of its name.
type commands struct {
	VersionFlag kong.VersionFlag `name:"version" help:"Print the version."`

	Serve       serveCmd       `cmd:"" help:"Run a broker, a controller, or both."`
	Format      formatCmd      `cmd:"" help:"Format the log directories of a node before its first start. Not needed if controller.quorum.voters is set."`
	Dev         devCmd         `cmd:"" help:"Run a local cluster for development."`
	Container   containerCmd   `cmd:"" help:"Run a node that is configured by KAFKA_* variables: the entry point of the container image."`
	Version     versionCmd     `cmd:"" help:"Print the version."`
	Cluster     clusterCmd     `cmd:"" help:"Show cluster health and manage quorum voters."`
	Topic       topicCmd       `cmd:"" help:"Create, list, describe and delete topics."`
	Group       groupCmd       `cmd:"" help:"List and describe consumer groups, reset their offsets, delete them."`
	Transaction transactionCmd `cmd:"" help:"List and describe transactions, and abort those that hang."`
	ACL         aclCmd         `cmd:"" name:"acl" help:"Explain why a client may or may not do something."`
	Produce     produceCmd     `cmd:"" help:"Produce the lines of standard input as records."`
	Consume     consumeCmd     `cmd:"" help:"Consume and print records."`
	Streams     streamsCmd     `cmd:"" help:"Reset a stream processing application."`
	Tools       toolsCmd       `cmd:"" help:"Run or install Kafka's command line tools, such as kafka-topics."`
	Bench       benchCmd       `cmd:"" help:"Measure the performance of a broker."`
	Sim         simCmd         `cmd:"" help:"Test the broker in the deterministic simulator."`
	Check       checkCmd       `cmd:"" help:"Check a recorded history. Exits with 0 if it is valid, 1 if it is invalid, 2 if it cannot be read."`
	Maelstrom   maelstromCmd   `cmd:"" help:"Run a node under Maelstrom, over standard input and output."`
	Mutants     mutantsCmd     `cmd:"" help:"Enable known historical bugs one by one and check that the simulator finds them (needs a build with -tags mutants)."`
}

func main() {
	if tool, args := findTool(os.Args); tool != nil {
		os.Exit(tool.Run(context.Background(), toolProcess(os.Stdin, os.Stdout, os.Stderr), args))
	}
	ctx := kong.Parse(&commands{}, kong.WithHyphenPrefixedParameters(true), // for values such as -1
		kong.Name("odradek"), kong.Description("A Kafka-compatible broker and its tools."),
		kong.Vars{"patience": maelstrom.DefaultAckTimeout.String(), "version": versionLine()})
	ctx.FatalIfErrorf(ctx.Run())
}
