package tools

import (
	"cmp"
	"fmt"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var brokerAPIVersionsTool = Tool{
	Command: options.Command{
		Name:    "kafka-broker-api-versions",
		Summary: "Print the versions of the protocol that each broker supports.",
		Table:   connectionOptions,
	},
	check: func(c *call) error { return c.Require("bootstrap-server") },
	run: withAdmin(printAPIVersions, func(_ *call, cfg *client.Config) { // health checks expect a quick failure
		cfg.NoWait = true
		cfg.Properties["default.api.timeout.ms"] = cmp.Or(cfg.Properties["request.timeout.ms"], "5000")
	}),
	report: func(c *call, err error) int {
		if isType[*net.OpError](err) {
			err = failf("Request METADATA failed on brokers [%s (id: -1 rack: null isFenced: false)]",
				c.Text("bootstrap-server"))
		}
		return c.fail(err)
	},
	badOptionFormat: "%v",
}

func printAPIVersions(c *call) error {
	nodes, err := c.admin.Nodes()
	for _, n := range nodes {
		resp, err := client.NewAPIVersionsRequest().RequestWith(c.admin.Context(), c.admin.At(n.NodeID))
		c.printf("%s:%d (id: %d rack: %s isFenced: false) -> ", n.Host, n.Port, n.NodeID, java.OrNull(n.Rack))
		if err != nil {
			c.printf("ERROR: %v\n", err)
		} else {
			c.printf("(\n\t%s\n)\n", join(formatAPIs(resp.ApiKeys), ",\n\t"))
		}
	}
	return cmp.Or(err, failIf(len(nodes) == 0, "No broker is in service."))
}

// lastAPIKey is the highest key in Kafka 4.4.0.
const lastAPIKey = 94

// internalAPIKeys are removed, or only for controllers. They are not listed as unsupported.
var internalAPIKeys = []int16{4, 5, 6, 7, 52, 53, 54, 56, 58, 59, 62, 63, 67, 70, 73, 82}

func formatAPIs(supported []kmsg.ApiVersionsResponseApiKey) []string {
	versions := map[int16]string{}
	for key := range int16(lastAPIKey + 1) {
		if !slices.Contains(internalAPIKeys, key) {
			versions[key] = "UNSUPPORTED"
		}
	}
	for _, api := range supported {
		versions[api.ApiKey] = join(distinct([]int16{api.MinVersion, api.MaxVersion}), " to ")
		if req := kmsg.RequestForKey(api.ApiKey); req != nil {
			versions[api.ApiKey] += fmt.Sprintf(" [usable: %d]", min(api.MaxVersion, req.MaxVersion()))
		}
	}
	return mapped(sortedKeys(versions), func(key int16) string {
		return fmt.Sprintf("%s(%d): %s", java.APIName(key), key, versions[key])
	})
}
