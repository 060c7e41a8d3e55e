package tools

import (
	"cmp"
	"errors"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var clusterTool = Tool{
	Command: options.Command{
		Name:    "kafka-cluster",
		Summary: "Print the id and the nodes of a cluster, and unregister nodes.",
		Subcommands: []*options.Command{
			clusterSubcommand("cluster-id", "Print the id of the cluster.", ""),
			clusterSubcommand("unregister", "Remove a broker that has stopped for good.",
				"--id -i <int> required  The broker."),
			clusterSubcommand("unregister-controller", "Remove a controller that has stopped for good.",
				"--id -i <int> required  The controller."),
			clusterSubcommand("list-endpoints", "Print the addresses of brokers or controllers.",
				"--include-fenced-brokers  Also print brokers that are not in service."),
			clusterSubcommand("api-versions", "Print the versions of the protocol that each node supports.", ""),
		},
	},
	Syntax: options.Argparse,
	check:  checkClusterOptions,
	run: withAdmin(actions{
		"cluster-id": printClusterID, "unregister": unregisterBroker, "unregister-controller": unregisterController,
		"list-endpoints": listEndpoints, "api-versions": printAPIVersions,
	}.bySubcommand),
}

var bootstrapChoice = []string{"bootstrap-server", "bootstrap-controller"}

func clusterSubcommand(name, summary, ownOptions string) *options.Command {
	return &options.Command{Name: name, Summary: summary, ExactlyOne: bootstrapChoice, Table: ownOptions + `
	--bootstrap-server -b <host:port>      Brokers to connect to, separated by commas.
	--bootstrap-controller -C <host:port>  Controllers to connect to, instead of brokers.
	--command-config -c <file>             Properties of the client, such as those for TLS and SASL.
	--config <file>                        Deprecated: use --command-config.`}
}

func checkClusterOptions(c *call) error {
	if c.Count("config", "command-config") == 2 {
		return failf("--config and --command-config cannot be specified together.")
	}
	c.replaceDeprecated(hasBeenDeprecated, "config", "command-config")
	return failIf(c.Count("include-fenced-brokers", "bootstrap-controller") == 2,
		"The option --include-fenced-brokers is only supported with --bootstrap-server option")
}

func printClusterID(c *call) error {
	resp, err := c.admin.DescribeCluster(false)
	if err == nil {
		c.println("Cluster ID: " + resp.ClusterID)
	}
	return err
}

func unregisterBroker(c *call) error {
	return unregister(c, "Broker", &kmsg.UnregisterBrokerRequest{BrokerID: c.Int("id")})
}

func unregisterController(c *call) error {
	return unregister(c, "Controller", &kmsg.UnregisterControllerRequest{ControllerID: c.Int("id")})
}

func unregister(c *call, role string, req kmsg.Request) error {
	err := c.admin.Do(req)
	if err == nil {
		c.printf("%s %d is no longer registered.\n", role, c.Int("id"))
	} else if errors.Is(err, kerr.UnsupportedVersion) {
		c.printf("The target cluster does not support the %s unregistration API.\n", strings.ToLower(role))
	}
	return ignore(err, kerr.UnsupportedVersion)
}

func listEndpoints(c *call) error {
	resp, err := c.admin.DescribeCluster(c.Has("include-fenced-brokers"))
	if err != nil {
		return err
	}
	areBrokers, rackWidth := c.Has("bootstrap-server"), 0
	var rows [][]string
	for _, n := range resp.Brokers {
		rackWidth = max(rackWidth, len(emptyIfNil(n.Rack)))
		rows = append(rows, console.Row(n.NodeID, n.Host, n.Port, java.OrNull(n.Rack),
			choose(n.IsFenced, "fenced", "unfenced"), choose(areBrokers, "broker", "controller")))
	}
	c.println(formatColumns(rows, fixed("ID", 10), growing("HOST", 0), fixed("PORT", 10),
		fixed("RACK", cmp.Or(rackWidth, 10)),
		fixed("STATE", 10).onlyIf(areBrokers), fixed("ENDPOINT_TYPE", 15)))
	return nil
}
