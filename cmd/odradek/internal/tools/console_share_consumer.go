package tools

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/options"
)

var consoleShareConsumerTool = Tool{
	Command: options.Command{
		Name:    "kafka-console-share-consumer",
		Summary: "Print the records that a share group delivers, and accept them.",
		Table: connectionOptions + propertyOption + `
	--topic <name>             The topic.
	--group <name>             The share group. Default: console-share-consumer.
	--release                  Release each record for another delivery.
	--reject                   Reject each record.
	--reject-message-on-error  Reject a record that cannot be formatted, and go on.` + consoleOutputOptions + `
	--consumer-config <file>   Deprecated: use --command-config.`,
	},
	check:           checkConsoleShareConsumerOptions,
	run:             withConfig("console-share-consumer", shareToConsole),
	stopsGracefully: true,
}

func checkConsoleShareConsumerOptions(c *call) error {
	if err := cmp.Or(
		usageIf(!c.Has("topic"), "--topic is a required argument"),
		c.Require("bootstrap-server"),
		usageIf(c.Count("reject", "release") == 2, "At most one of --reject and --release may be specified."),
	); err != nil {
		return err
	}
	return checkConsoleProperties(c, "consumer-config")
}

func shareToConsole(c *call, cfg *client.Config) error {
	printer, err := newFormatter(c)
	if err != nil {
		return err
	}
	cfg.SetDefault("group.id", cmp.Or(c.Text("group"), "console-share-consumer"))
	consumer, err := cfg.NewShareConsumer(c.Text("topic"), false)
	if err != nil {
		return err
	}
	status := cmp.Or(acknowledgeTypes[c.firstGiven("release", "reject")], kgo.AckAccept)
	return (&recordPrinter{call: c, printer: printer, status: status}).run(consumer)
}
