package tools

import (
	"context"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var verifiableConsumerTool = Tool{
	Command: options.Command{
		Name:    "kafka-verifiable-consumer",
		Summary: "Consume in a group, and print each event as JSON.",
		Table: verifiableOptions + `
	--group-id <name> required        The group.
	--group-instance-id <id>          Sets group.instance.id.
	--group-protocol <classic|consumer> =classic  Sets group.protocol.
	--group-remote-assignor <name>    For the consumer protocol: uniform or range.
	--assignment-strategy <class> =RangeAssignor  For the classic protocol: one of Kafka's own assignors.
	--session-timeout <int>           Sets session.timeout.ms.
	--reset-policy <name> =earliest   Sets auto.offset.reset.
	--enable-autocommit               Commit at intervals, not after each poll.
	--verbose                         Print each record.
	--close-timeout <int>             No effect: leaving the group takes at most 10 s.` + consumerConfigOption,
		ExactlyOne: []string{"bootstrap-server"},
	},
	Syntax: options.Argparse,
	check:  replacesConfigOption("consumer.config"),
	run: func(c *call) error {
		return withConfig("consumer-"+c.Text("group-id")+"-1", consumeVerifiably)(c)
	},
	stopsGracefully: true, helpWithoutArgs: true, helpExitCode: 1,
}

func consumeVerifiably(c *call, cfg *client.Config) error {
	cfg.Properties["enable.auto.commit"] = strconv.FormatBool(c.Has("enable-autocommit"))
	c.mergeOptions(cfg, map[string]string{
		"group-id": "group.id", "group-instance-id": "group.instance.id", "group-protocol": "group.protocol",
		"group-remote-assignor": "group.remote.assignor", "assignment-strategy": "partition.assignment.strategy",
		"session-timeout": "session.timeout.ms", "reset-policy": "auto.offset.reset",
	})
	printEvent(c, "startup_complete")
	consumer, err := cfg.NewConsumer(client.Subscription{Topic: c.Text("topic"),
		OnAssigned: func(all []admin.Partition) { printEvent(c, "partitions_assigned", "partitions", all) },
		OnRevoked:  func(all []admin.Partition) { printEvent(c, "partitions_revoked", "partitions", all) }})
	if err != nil {
		return err
	}
	if err := ignore(pollAndCommit(c, consumer), context.Canceled); err != nil {
		c.logf("ERROR", "Error during processing, terminating consumer process: %v", err)
	}
	closeVerifiably(c, consumer)
	return nil
}

// closeVerifiably prints shutdown_requested where the shutdown hook of Kafka's tool does: at a signal, or last.
func closeVerifiably(c *call, consumer poller) {
	if c.ctx.Err() != nil {
		printEvent(c, "shutdown_requested")
	} else {
		defer printEvent(c, "shutdown_requested")
	}
	consumer.Close()
	printEvent(c, "shutdown_complete")
}

func pollAndCommit(c *call, consumer *client.Consumer) (err error) {
	for remaining := int(c.Int("max-messages")); err == nil && remaining != 0; {
		err = consumer.Poll(c.ctx, remaining, func(records []*kgo.Record) error {
			remaining -= len(records)
			printConsumed(c, records)
			return nil
		})
		if err == nil && !c.Has("enable-autocommit") {
			commitVerifiably(c, consumer)
		}
	}
	return err
}

func printRecordData(c *call, r *kgo.Record) {
	if c.Has("verbose") {
		printEvent(c, "record_data", "key", textOrNull(r.Key), "value", textOrNull(r.Value), "topic", r.Topic,
			"partition", r.Partition, "offset", r.Offset)
	}
}

func printConsumed(c *call, records []*kgo.Record) {
	offsets := map[admin.Partition][]int64{}
	for _, r := range records {
		p := admin.PartitionOf(r.Topic, r.Partition)
		offsets[p] = append(offsets[p], r.Offset)
		printRecordData(c, r)
	}
	printEvent(c, "records_consumed", "count", len(records),
		"partitions", mapped(client.HashOrder(offsets), func(p admin.Partition) java.Object {
			return java.Object{
				"topic", p.Topic, "partition", p.Index, "count", len(offsets[p]), "minOffset", slices.Min(offsets[p]),
				"maxOffset", slices.Max(offsets[p]),
			}
		}))
}

func commitVerifiably(c *call, consumer *client.Consumer) {
	positions, err := consumer.Commit()
	fields := []any{"offsets", mapped(client.HashOrder(positions), func(p admin.Partition) java.Object {
		return java.Object{"topic", p.Topic, "partition", p.Index, "offset", positions[p].Offset}
	})}
	if err != nil {
		fields = append(fields, "error", java.Message(err))
	}
	printEvent(c, "offsets_committed", append(fields, "success", err == nil)...)
}
