package tools

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

const subscriptionOptions = `
	--topic <name>     The topic.
	--include <regex>  The topics that match, instead of --topic.`

const consoleOutputOptions = `
	--max-messages <int> =-1                      Stop after this many records.
	--timeout-ms <long> =-1                       Stop if no record arrives for this long.
	--formatter <class> =DefaultMessageFormatter  One of Kafka's own formatters.
	--formatter-property <key=value> repeatable   Format of the lines: print.key, print.offset, print.headers, key.separator, ...
	--formatter-config <file>                     File with such properties.
	--key-deserializer <class>                    One of Kafka's own deserializers.
	--value-deserializer <class>                  One of Kafka's own deserializers.
	--enable-systest-events                       Print shutdown_complete at the end.
	--property <key=value> repeatable             Deprecated: use --formatter-property.
	--consumer-property <key=value> repeatable    Deprecated: use --command-property.`

var consoleConsumerTool = Tool{
	Command: options.Command{
		Name:    "kafka-console-consumer",
		Summary: "Print the records of topics.",
		Table: connectionOptions + propertyOption + subscriptionOptions + `
	--group <name>                                Consume in this group, and commit offsets.
	--from-beginning                              Start at the first record, unless the group has an offset.
	--partition <int>                             Consume one partition, without a group.
	--offset <offset> =latest                     With --partition: earliest, latest or a number.
	--isolation-level <level> =read_uncommitted   Or read_committed.
	--skip-message-on-error                       Go on after a record that cannot be formatted.` +
			consoleOutputOptions + consumerConfigOption,
	},
	check:           checkConsoleConsumerOptions,
	run:             withConfig("console-consumer", consumeToConsole),
	stopsGracefully: true,
}

func checkConsoleConsumerOptions(c *call) error {
	if err := cmp.Or(c.RequireOne("topic", "include"),
		usageIf(c.Has("partition") && !c.Has("topic"), "The topic is required when partition is specified."),
		usageIf(c.Has("offset") && !c.Has("partition"), "The partition is required when offset is specified."),
		usageIf(c.Count("offset", "from-beginning") == 2,
			"Options from-beginning and offset cannot be specified together."),
		c.Require("bootstrap-server")); err != nil {
		return err
	}
	return checkConsoleProperties(c, "consumer.config")
}

// checkConsoleProperties checks the options with properties. oldConfig is the deprecated name of --command-config.
func checkConsoleProperties(c *call, oldConfig string) error {
	if err := cmp.Or(c.notTogether("consumer-property", "command-property"),
		c.notTogether(oldConfig, "command-config"),
		c.notTogether("property", "formatter-property")); err != nil {
		return err
	}
	c.replaceDeprecated(isDeprecated, "consumer-property", "command-property")
	c.replaceDeprecated(isDeprecated, oldConfig, "command-config")
	c.replaceDeprecated(isDeprecated, "property", "formatter-property")
	return checkGroupIDs(c, oldConfig)
}

func checkGroupIDs(c *call, oldConfig string) error {
	file, fileErr := c.properties("command-config", "")
	pairs, err := c.properties("", "command-property")
	ids := java.HashSet(without([]string{c.Text("group"), file["group.id"], pairs["group.id"]}, ""))
	return cmp.Or(
		fileErr,
		err,
		usageIf(len(ids) > 1,
			"The group ids provided in different places (directly using '--group', via '--consumer-property', "+
				"or via '--%s') do not match. Detected group ids: '%s'", oldConfig, join(ids, "', '")),
		usageIf(len(ids) > 0 && c.Has("partition"), "Options group and partition cannot be specified together."),
	)
}

func configureConsoleConsumer(c *call, cfg *client.Config) error {
	c.mergeOptions(cfg, map[string]string{"group": "group.id", "isolation-level": "isolation.level"})
	if cfg.Properties["group.id"] == "" {
		cfg.Properties["group.id"] = fmt.Sprint("console-consumer-", rand.IntN(100_000))
		cfg.SetDefault("enable.auto.commit", "false")
	}
	cfg.SetDefault("auto.offset.reset", choose(c.Has("from-beginning"), "earliest", "latest"))
	reset := cfg.Properties["auto.offset.reset"]
	return failIf(c.Has("from-beginning") && reset != "earliest",
		"Can't simultaneously specify --from-beginning and 'auto.offset.reset=%s', please remove one option", reset)
}

func startOffset(c *call) (kgo.Offset, error) {
	switch text := strings.ToLower(c.Text("offset")); {
	case text == "earliest" || c.Has("from-beginning"):
		return kgo.NewOffset().AtStart(), nil
	case text == "latest":
		return kgo.NewOffset().AtEnd(), nil
	}
	n, err := strconv.ParseUint(c.Text("offset"), 10, 63)
	return kgo.NewOffset().At(int64(n)), usageIf(err != nil,
		"The provided offset value '%s' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.",
		c.Text("offset"))
}

func consumeToConsole(c *call, cfg *client.Config) error {
	start, offsetErr := startOffset(c)
	printer, err := newFormatter(c)
	if err := cmp.Or(
		configureConsoleConsumer(c, cfg),
		offsetErr,
		err,
		failIf(c.Int("partition") < 0, "--partition must not be negative"),
	); err != nil {
		return err
	}
	consumer, err := cfg.NewConsumer(client.Subscription{Topic: c.Text("topic"), Pattern: c.Text("include"),
		Partitions: choose(c.Has("partition"), map[int32]kgo.Offset{c.Int("partition"): start}, nil)})
	if err != nil {
		return err
	}
	return (&recordPrinter{call: c, printer: printer}).run(consumer)
}

// recordPrinter is the output of the console consumers.
type recordPrinter struct {
	*call
	printer console.Printer
	status  kgo.AckStatus // for records of a share group, once they are written
	count   int
}

var errClosedOutput = errors.New("standard output is closed")

// run prints records until a limit is reached, and closes the consumer.
func (p *recordPrinter) run(consumer poller) (err error) {
	signal.Ignore(syscall.SIGPIPE) // after "| head" the consumer leaves its group
	for limit := int(p.Int("max-messages")); err == nil && (limit == -1 || p.count < limit); {
		err = pollWithin(p.ctx, consumer, p.millis("timeout-ms"), limit-p.count, p.printRecords)
	}
	consumer.Close()
	return p.reportEnd(err)
}

func (p *recordPrinter) printRecords(records []*kgo.Record) error {
	out := bufio.NewWriterSize(p.Stdout, 32<<10)
	var printed []*kgo.Record
	err := untilError(records, func(r *kgo.Record) error {
		p.count++
		err := p.printer.Print(out, r)
		switch {
		case err == nil:
			printed = append(printed, r)
		case isType[failure](err) && p.Has("skip-message-on-error"):
			p.logf("ERROR", "Error processing message, skipping this message: %v", err)
		case isType[failure](err) && p.Has("reject-message-on-error"):
			p.logf("ERROR", "Error processing message, rejecting this message: %v", err)
			r.Ack(kgo.AckReject)
		default:
			return err
		}
		return nil
	})
	if out.Flush() != nil {
		return errClosedOutput
	}
	for _, r := range printed {
		r.Ack(p.status) // no effect outside of share groups
	}
	return err
}

// reportEnd prints the reason for the end. Like Kafka's tool it fails only if a record could not be formatted.
func (p *recordPrinter) reportEnd(err error) error {
	if errors.Is(err, errClosedOutput) {
		p.notef("Unable to write to standard out, closing consumer.")
	} else if ignore(err, context.Canceled) != nil {
		p.logf("ERROR", "Error processing message, terminating consumer process: %v",
			choose[any](errors.Is(err, context.DeadlineExceeded), java.Class(err), err))
	}
	p.notef("Processed a total of %d messages", p.count)
	if p.Has("enable-systest-events") {
		p.println("shutdown_complete")
	}
	return choose(isType[failure](err), errReported, nil)
}
