package tools

import (
	"cmp"
	"context"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var verifiableShareConsumerTool = Tool{
	Command: options.Command{
		Name:    "kafka-verifiable-share-consumer",
		Summary: "Consume in a share group, and print each event as JSON.",
		Table: verifiableOptions + `
	--group-id <name> required           The share group.
	--offset-reset-strategy <name>       First set share.auto.offset.reset of the group.
	--acknowledgement-mode <mode> =auto  Or sync or async. All wait for the result after each poll.
	--ack-pattern <types>                A cycle of accept, release, reject and renew. The offset selects one.
	--verbose                            Print each record.`,
		ExactlyOne: []string{"bootstrap-server"},
	},
	Syntax: options.Argparse,
	check:  checkAcknowledgementOptions,
	run: func(c *call) error {
		return withConfig("consumer-"+c.Text("group-id")+"-1", shareVerifiably)(c)
	},
	stopsGracefully: true, helpWithoutArgs: true, helpExitCode: 1,
}

var acknowledgeTypes = map[string]kgo.AckStatus{
	"accept": kgo.AckAccept, "release": kgo.AckRelease, "reject": kgo.AckReject, "renew": kgo.AckRenew,
}

func ackPattern(c *call) []string { return splitList(strings.ToLower(c.Text("ack-pattern"))) }

func checkAcknowledgementOptions(c *call) error {
	pattern, mode := ackPattern(c), c.Text("acknowledgement-mode")
	return cmp.Or(
		usageIf(!containsFold([]string{"auto", "sync", "async"}, mode),
			"--acknowledgement-mode must be auto, sync or async"),
		usageIf(len(without(pattern, sortedKeys(acknowledgeTypes)...)) > 0,
			"--ack-pattern must consist of accept, release, reject and renew"),
		usageIf(len(pattern) > 0 && strings.EqualFold(mode, "auto"),
			"--ack-pattern requires --acknowledgement-mode to be 'sync' or 'async', not 'auto'"),
		usageIf(len(pattern) > 0 && len(without(pattern, "renew")) == 0,
			"--ack-pattern must contain at least one non-RENEW type"),
	)
}

func shareVerifiably(c *call, cfg *client.Config) (err error) {
	cfg.Properties["group.id"] = c.Text("group-id")
	printEvent(c, "startup_complete")
	if c.Text("offset-reset-strategy") != "" {
		if err := withAdmin(setOffsetResetStrategy)(c); err != nil {
			return err
		}
	}
	v := verifiableShareConsumer{call: c, pattern: ackPattern(c)}
	v.consumer, err = cfg.NewShareConsumer(c.Text("topic"), false)
	if err != nil {
		return err
	}
	for err == nil && !v.isDone() {
		err = v.consumer.Poll(c.ctx, -1, v.handle)
	}
	if ignore(err, context.Canceled) != nil {
		c.logf("ERROR", "Error during processing, terminating share consumer process: %v", err)
	}
	closeVerifiably(c, v.consumer)
	return nil
}

func setOffsetResetStrategy(c *call) error {
	strategy := strings.ToLower(c.Text("offset-reset-strategy"))
	err := c.admin.Do(admin.AlterConfigsRequest(admin.ConfigChange{
		Kind: kmsg.ConfigResourceTypeGroupConfig,
		Name: c.Text("group-id"),
		Set:  map[string]string{"share.auto.offset.reset": strategy},
	}))
	if err == nil {
		printEvent(c, "offset_reset_strategy_set", "offsetResetStrategy", strategy)
	}
	return err
}

// verifiableShareConsumer acknowledges the records of kafka-verifiable-share-consumer.
type verifiableShareConsumer struct {
	*call
	consumer     *client.ShareConsumer
	pattern      []string // empty: accept all
	acknowledged int64    // with success, of any type
}

func (v *verifiableShareConsumer) isDone() bool {
	return v.Long("max-messages") >= 0 && v.acknowledged >= v.Long("max-messages")
}

// handle reports the records of a poll. Renewed ones are reported again, with the next type of the pattern.
func (v *verifiableShareConsumer) handle(records []*kgo.Record) error {
	for step := int64(0); len(records) > 0 && !v.isDone(); step++ {
		byPartition := map[admin.Partition][]*kgo.Record{}
		for _, r := range records {
			p := admin.PartitionOf(r.Topic, r.Partition)
			byPartition[p] = append(byPartition[p], r)
			printRecordData(v.call, r)
		}
		parts := mapped(client.HashOrder(byPartition), func(p admin.Partition) []*kgo.Record { return byPartition[p] })
		printEvent(v.call, "records_consumed", "count", len(records), "partitions", mapped(parts, summarizeOffsets))
		records = nil
		for _, part := range parts {
			records = append(records, v.acknowledge(part, step)...)
		}
	}
	return nil
}

// acknowledge commits records of one partition, and returns those that it has renewed.
func (v *verifiableShareConsumer) acknowledge(records []*kgo.Record, step int64) (renewed []*kgo.Record) {
	counts := map[string]int{}
	for _, r := range records {
		kind := "accept"
		if len(v.pattern) > 0 {
			kind = v.pattern[(r.Offset+step)%int64(len(v.pattern))]
			counts[strings.ToUpper(kind)]++
		}
		if kind == "renew" {
			renewed = append(renewed, r)
		}
		r.Ack(acknowledgeTypes[kind])
	}
	fields := []any{"count", len(records), "partitions", []java.Object{summarizeOffsets(records)}}
	if err := v.consumer.Commit(); err != nil {
		fields = append(fields, "error", java.Message(err), "success", false)
	} else {
		fields = append(fields, "success", true)
		v.acknowledged += int64(len(records))
	}
	if len(counts) > 0 {
		fields = append(fields, "ackTypeCounts", counts)
	}
	printEvent(v.call, "offsets_acknowledged", fields...)
	return renewed
}

// summarizeOffsets describes one or more records of one partition.
func summarizeOffsets(records []*kgo.Record) java.Object {
	return java.Object{
		"topic", records[0].Topic, "partition", records[0].Partition, "count", len(records),
		"offsets", mapped(records, func(r *kgo.Record) int64 { return r.Offset }),
	}
}
