package tools

import (
	"cmp"
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var leaderElectionTool = Tool{
	Command: options.Command{
		Name: "kafka-leader-election", Summary: "Elect leaders of partitions.", Table: connectionOptions + `
	--election-type <preferred|unclean>  An unclean election may lose records.
	--all-topic-partitions      All partitions that need an election.
	--topic <name>              The topic of one partition.
	--partition <int>           The partition.
	--path-to-json-file <file>  Several partitions: {"partitions":[{"topic":"t","partition":0}]}.
	--admin.config <file>       Deprecated: use --command-config.`,
	},
	check: checkElectionOptions,
	run: withAdmin(electLeaders, func(_ *call, cfg *client.Config) {
		cfg.SetDefault("default.api.timeout.ms", "30000")
	}),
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
	if err != nil || (len(partitions) == 0 && !c.Has("all-topic-partitions")) { // a request without topics is for all
		return err
	}
	kind := strings.ToUpper(c.Text("election-type"))
	how := choose(kind == "UNCLEAN", kadm.ElectLiveReplica, kadm.ElectPreferredReplica)
	results, err := admin.ElectLeaders(c.admin.Context(), c.admin, how, partitions)
	if err != nil {
		return electionFailure(c, err)
	}
	return printElections(c, kind, results)
}

func electionPartitions(c *call) ([]admin.Partition, error) {
	if !c.Has("path-to-json-file") {
		return choose(c.Has("topic"), []admin.Partition{c.partition()}, nil), nil
	}
	all, err := readJSONList[admin.Partition](c.Text("path-to-json-file"), "partitions", "topic", "partition")
	return all, cmp.Or(err, failIf(all == nil, `Replica election data is missing "partitions" field`),
		failIf(duplicates(all) != nil, "Replica election data contains duplicate partitions: [%s]",
			join(duplicates(all), ", ")))
}

func electionFailure(c *call, err error) error {
	if ignore(err, kerr.RequestTimedOut, kerr.ClusterAuthorizationFailed) != nil {
		return err
	}
	message := choose(errors.Is(err, kerr.RequestTimedOut), "Timeout waiting for election results",
		"Not authorized to perform leader election")
	c.println(message)
	return failure(message)
}

func printElections(c *call, kind string, results admin.Elections) error {
	list := func(all []admin.Partition) string { return join(java.HashOrder(all, client.Hash), ", ") }
	if len(results.Elected) > 0 {
		c.printf("Successfully completed leader election (%s) for partitions %s\n", kind, list(results.Elected))
	}
	if len(results.NotNeeded) > 0 {
		c.printf("Valid replica already elected for partitions %s\n", list(results.NotNeeded))
	}
	for _, p := range client.HashOrder(results.Failed) {
		c.printf("Error completing leader election (%s) for partition: %s: %v\n",
			kind, p, java.Convert(results.Failed[p]))
	}
	return failIf(len(results.Failed) > 0, "%d replica(s) could not be elected", len(results.Failed))
}
