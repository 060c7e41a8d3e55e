package tools

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var getOffsetsTool = Tool{
	Command: options.Command{
		Name: "kafka-get-offsets", Summary: "Print offsets of partitions.", Table: connectionOptions + `
	--topic <regex>             The topics. Default: all.
	--partitions <list>         The partitions, separated by commas. Default: all.
	--topic-partitions <rules>  Instead of these two: orders:0,logs-.*:2-5. The end of a range is excluded.
	--time <time> =latest       Milliseconds since 1970, or: ` + strings.Join(specialTimes, ", ") + `.
	--exclude-internal-topics   Leave out internal topics.`,
	},
	check:           func(c *call) error { return cmp.Or(c.Require("bootstrap-server"), c.checkBootstrapPorts()) },
	run:             withAdmin(getOffsets, clientID("GetOffsetShell")),
	report:          func(c *call, err error) int { return c.fail(failf("Error occurred: %v", err)) },
	badOptionFormat: "Error occurred: %v",
}

// specialTimes are the names of the timestamps -1, -2, ... of ListOffsets.
var specialTimes = []string{
	"latest", "earliest", "max-timestamp", "earliest-local", "latest-tiered", "earliest-pending-upload",
}

func getOffsets(c *call) error {
	timestamp, timeErr := parseOffsetTime(c.Text("time"))
	partitions, err := matchingPartitions(c)
	if err := cmp.Or(
		timeErr,
		err,
		failIf(partitions == nil, "Could not match any topic-partitions with the specified filters"),
	); err != nil {
		return err
	}
	all, err := admin.ListOffsets(c.admin.Context(), c.admin.Brokers, timestamp, partitions)
	for _, p := range partitions {
		if o, ok := all.Lookup(p.Topic, p.Index); !ok || o.Err != nil {
			c.notef("Skip getting offsets for topic-partition %s due to error: %v",
				p, java.Convert(cmp.Or[error](err, o.Err, kerr.UnknownTopicOrPartition)))
		} else if o.Offset >= 0 {
			c.printf("%s:%d:%d\n", p.Topic, p.Index, o.Offset)
		}
	}
	return nil
}

func parseOffsetTime(text string) (int64, error) {
	if i := slices.Index(specialTimes, text); i >= 0 {
		return int64(-1 - i), nil
	}
	timestamp, err := strconv.ParseInt(text, 10, 64)
	return timestamp, failIf(err != nil, "Malformed time argument %s. "+
		"Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / "+
		"-5 or latest-tiered / -6 or earliest-pending-upload, or a specified long format timestamp", text)
}

// matchingPartitions returns the selected partitions, sorted as text: t-10 is before t-2.
func matchingPartitions(c *call) (found []admin.Partition, _ error) {
	rules, err := partitionRules(c)
	if err != nil {
		return nil, err
	}
	topics, err := c.admin.Topics()
	for _, t := range topics {
		for _, described := range t.Partitions {
			p := admin.PartitionOf(*t.Topic, described.Partition)
			if !(t.IsInternal && c.Has("exclude-internal-topics")) &&
				slices.ContainsFunc(rules, func(matches partitionRule) bool { return matches(p) }) {
				found = append(found, p)
			}
		}
	}
	slices.SortFunc(found, func(a, b admin.Partition) int { return cmp.Compare(a.String(), b.String()) })
	return found, err
}

// partitionRule reports whether a partition is selected.
type partitionRule func(admin.Partition) bool

func partitionRules(c *call) (rules []partitionRule, _ error) {
	if !c.Has("topic-partitions") {
		rule, err := listRule(choose(c.Has("topic"), c.Text("topic"), ".*"), c.Text("partitions"))
		return append(rules, rule), err
	}
	err := failIf(c.Has("topic", "partitions"), "--topic-partitions cannot be used with --topic or --partitions")
	for _, text := range splitList(c.Text("topic-partitions")) {
		rule, ruleErr := rangeRule(text)
		rules, err = append(rules, rule), cmp.Or(err, ruleErr)
	}
	return rules, err
}

func listRule(topics, list string) (partitionRule, error) {
	pattern, err := compileTopicPattern(topics)
	indexes, listErr := java.ParseInts(list, ",")
	rule := func(p admin.Partition) bool {
		return pattern.MatchString(p.Topic) && (indexes == nil || slices.Contains(indexes, p.Index))
	}
	return rule, cmp.Or(
		err,
		failIf(listErr != nil, "--partitions expects a comma separated list of numeric partition ids, but received: %s",
			list),
	)
}

// rangeRule parses topics, topics:index or topics:from-to. Each part may be empty.
func rangeRule(text string) (partitionRule, error) {
	m := regexp.MustCompile(`^([^:]*)(?::(\d*)(-?)(\d*))?$`).FindStringSubmatch(text)
	if m == nil {
		return nil, failf("org.apache.kafka.tools.TerseException: Invalid rule specification: %s", text)
	}
	if m[3] == "" {
		return listRule(cmp.Or(m[1], ".*"), m[2])
	}
	matchesTopic, err := listRule(cmp.Or(m[1], ".*"), "")
	from, _ := strconv.Atoi(m[2]) // 0 if it is empty
	to, _ := strconv.Atoi(m[4])
	return func(p admin.Partition) bool {
		return matchesTopic(p) && int(p.Index) >= from && (m[4] == "" || int(p.Index) < to)
	}, err
}
