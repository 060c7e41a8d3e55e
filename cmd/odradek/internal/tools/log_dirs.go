package tools

import (
	"cmp"
	"slices"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var logDirsTool = Tool{
	Command: options.Command{
		Name:    "kafka-log-dirs",
		Summary: "Print the sizes of replicas by log directory, as JSON.",
		Table: connectionOptions + `
	--describe            Print the directories.
	--topic-list <names>  Only these topics, separated by commas.
	--broker-list <ids>   Only these brokers, separated by commas.`,
	},
	check:           func(c *call) error { return c.Require("bootstrap-server", "describe") },
	run:             withAdmin(describeLogDirs, clientID("log-dirs-tool")),
	badOptionFormat: "%v",
}

func describeLogDirs(c *call) error {
	ids, err := brokersToDescribe(c)
	if err != nil {
		return err
	}
	c.println("Querying brokers for log directories information")
	brokers := []java.Object{}
	for _, id := range java.HashOrderFrom(len(ids), ids, func(id int32) int32 { return id }) {
		dirs, err := c.admin.LogDirs(id)
		if err != nil {
			return err
		}
		dirs = java.HashOrderFrom(len(dirs), dirs, func(d admin.LogDir) int32 { return java.Hash(d.Path) })
		brokers = append(brokers, java.Object{
			"broker", id, "logDirs",
			mapped(dirs, func(d admin.LogDir) java.Object { return logDirJSON(d, splitList(c.Text("topic-list"))) }),
		})
	}
	c.printf("Received log directory information from brokers %s\n%s\n",
		join(ids, ","), java.Object{"brokers", brokers, "version", 1})
	return nil
}

func brokersToDescribe(c *call) ([]int32, error) {
	live, err := c.admin.NodeIDs()
	named, listErr := java.ParseInts(c.Text("broker-list"), ",")
	unknown := distinct(without(named, live...))
	return distinct(choose(named == nil, live, named)), cmp.Or(err, listErr, failIf(len(unknown) > 0,
		"ERROR: The given brokers do not exist from --broker-list: %s. Current existent brokers: %s",
		join(unknown, ","), join(live, ",")))
}

func logDirJSON(d admin.LogDir, topics []string) java.Object {
	selected := filtered(client.HashOrder(d.Replicas), func(p admin.Partition) bool {
		return len(topics) == 0 || slices.Contains(topics, p.Topic)
	})
	partitions := mapped(java.HashOrder(selected, client.Hash), func(p admin.Partition) java.Object {
		r := d.Replicas[p]
		return java.Object{"partition", p.String(), "size", r.Size, "offsetLag", r.OffsetLag, "isFuture", r.IsFuture}
	})
	return java.Object{
		"partitions", partitions, "error", choose[any](d.Err == nil, nil, java.Class(java.Convert(d.Err))),
		"logDir", d.Path,
	}
}
