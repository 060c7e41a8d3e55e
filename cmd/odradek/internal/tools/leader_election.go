package tools

import (
	"cmp"
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var leaderElectionTool = Tool{
	Command: options.Command{Name: "kafka-leader-election", Summary: "Elect leaders of partitions.", Table: connectionOptions + `
	--election-type <preferred|unclean>  An unclean election may lose records.
	--all-topic-partitions      All partitions that need an election.
	--topic <name>              The topic of one partition.
	--partition <int>           The partition.
	--path-to-json-file <file>  Several partitions: {"partitions":[{"topic":"t","partition":0}]}.
	--admin.config <file>       Deprecated: use --command-config.`},
	check:           checkElectionOptions,
	run:             withAdmin(electLeaders, func(_ *call, cfg *client.Config) { cfg.SetDefault("default.api.timeout.ms", "30000") }),
	badOptionFormat: "%v",
}

func checkElectionOptions(c *call) error {
	missing := without([]string{"bootstrap-server", "election-type"}, c.Given...)
	err := cmp.Or(failIf(len(missing) > 0, "Missing required option(s): %s", join(missing, ", ")),
		c.Exclude("admin.config", "command-config"),
		failIf(c.Count("topic", "all-topic-partitions", "path-to-json-file") != 1,
			"One and only one of the following options is required: topic, all-topic-partitions, path-to-json-file"),
		failIf(c.Has("topic") && !c.Has("partition"), "Missing required option(s): partition"),
		failIf(!c.Has("topic") && c.Has("partition"), "Option partition is only allowed if topic is used"))
	if err == nil {
		c.replaceDeprecated(hasBeenDeprecated, "admin.config", "command-config")
	}
	return err
}

func electLeaders(c *call) error {
	partitions, err := electionPartitions(c)
	if err != nil || len(partitions) == 0 && !c.Has("all-topic-partitions") { // a request without topics is for all
		return err
	}
	kind, req := strings.ToUpper(c.Text("election-type")), kmsg.NewPtrElectLeadersRequest()
	req.ElectionType = int8(choose(kind == "UNCLEAN", kadm.ElectLiveReplica, kadm.ElectPreferredReplica))
	for topic, indexes := range client.ByTopic(partitions) {
		req.Topics = append(req.Topics, kmsg.ElectLeadersRequestTopic{Topic: topic, Partitions: indexes})
	}
	resp, err := req.RequestWith(c.admin.Context(), c.admin)
	if err != nil {
		return electionFailure(c, err)
	}
	return printElections(c, kind, client.PartitionErrors(resp))
}

func electionPartitions(c *call) ([]client.Partition, error) {
	if !c.Has("path-to-json-file") {
		return choose(c.Has("topic"), []client.Partition{c.partition()}, nil), nil
	}
	all, err := readJSONList[client.Partition](c.Text("path-to-json-file"), "partitions", "topic", "partition")
	return all, cmp.Or(err, failIf(all == nil, `Replica election data is missing "partitions" field`),
		failIf(duplicates(all) != nil, "Replica election data contains duplicate partitions: [%s]", join(duplicates(all), ", ")))
}

func electionFailure(c *call, err error) error {
	if ignore(err, kerr.RequestTimedOut, kerr.ClusterAuthorizationFailed) != nil {
		return err
	}
	message := choose(errors.Is(err, kerr.RequestTimedOut), "Timeout waiting for election results", "Not authorized to perform leader election")
	c.println(message)
	return failure(message)
}

func printElections(c *call, kind string, results map[client.Partition]error) error {
	with := func(matches func(error) bool) []client.Partition {
		return java.HashOrder(filtered(client.Sorted(results), func(p client.Partition) bool { return matches(results[p]) }), client.Partition.Hash)
	}
	if elected := with(func(err error) bool { return err == nil }); len(elected) > 0 {
		c.printf("Successfully completed leader election (%s) for partitions %s\n", kind, join(elected, ", "))
	}
	if unchanged := with(func(err error) bool { return errors.Is(err, kerr.ElectionNotNeeded) }); len(unchanged) > 0 {
		c.printf("Valid replica already elected for partitions %s\n", join(unchanged, ", "))
	}
	failed := with(func(err error) bool { return ignore(err, kerr.ElectionNotNeeded) != nil })
	for _, p := range failed {
		c.printf("Error completing leader election (%s) for partition: %s: %v\n", kind, p, results[p])
	}
	return failIf(len(failed) > 0, "%d replica(s) could not be elected", len(failed))
}
