package tools

import (
	"cmp"
	"context"
	"math"
	"regexp"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
)

// Rows of the option tables of most tools.
const (
	serverOption = `
	--bootstrap-server <host:port>  Brokers to connect to, separated by commas.`
	controllerOption = `
	--bootstrap-controller <host:port>  Controllers to connect to, instead of brokers.`
	configOption = `
	--command-config <file>  Properties of the client, such as those for TLS and SASL.`
	connectionOptions = serverOption + configOption
)

// properties returns the properties in the file of one option, overridden by the key=value pairs of another.
func (c *call) properties(fileOption, pairOption string) (map[string]string, error) {
	all, err := client.ReadProperties(c.Text(fileOption))
	if err != nil {
		return nil, err
	}
	for _, pair := range c.All(pairOption) {
		key, value, _ := strings.Cut(pair, "=")
		all[key] = value
	}
	return all, nil
}

// clientConfig returns the configuration of --command-config, --command-property and --bootstrap-*.
func (c *call) clientConfig() (*client.Config, error) {
	all, err := c.properties("command-config", "command-property")
	if err != nil {
		return nil, err
	}
	if c.Has("bootstrap-server", "bootstrap-controller") {
		all["bootstrap.servers"] = c.Text("bootstrap-server")
		all["bootstrap.controllers"] = c.Text("bootstrap-controller")
	}
	cfg := &client.Config{Properties: all, Warn: func(text string) { c.logf("WARN", "%s", text) }}
	return cfg, cfg.ResolveSecrets()
}

// withAdmin returns an action that runs another one while call.admin is connected.
func withAdmin(action func(*call) error, adjustments ...func(*call, *client.Config)) func(*call) error {
	return func(c *call) error {
		cfg, err := c.clientConfig()
		if err != nil {
			return err
		}
		for _, adjust := range adjustments {
			adjust(c, cfg)
		}
		c.admin, err = cfg.DialAdmin(c.ctx)
		if err != nil {
			return err
		}
		defer c.admin.Close()
		return action(c)
	}
}

// checkBootstrapPorts returns a usage error unless each bootstrap server has a port.
func (c *call) checkBootstrapPorts() error {
	servers := c.Text("bootstrap-server")
	return cmp.Or(usageIf(servers == "", "Error while validating the bootstrap address\n"),
		usageIf(!regexp.MustCompile(`^([^,]*:\d+(,|$))+$`).MatchString(servers),
			"Please provide valid host:port like host1:9091,host2:9092\n"))
}

// partition returns the partition of --topic and --partition.
func (c *call) partition() admin.Partition {
	return admin.PartitionOf(c.Text("topic"), c.Int("partition"))
}

// clientID returns an adjustment for withAdmin that sets the default of client.id.
func clientID(id string) func(*call, *client.Config) {
	return func(_ *call, cfg *client.Config) { cfg.SetDefault("client.id", id) }
}

// mergeOptions sets properties from options, given as option and property. A default of an option does
// not replace a property.
func (c *call) mergeOptions(cfg *client.Config, properties map[string]string) {
	for option, key := range properties {
		if c.Has(option) {
			cfg.Properties[key] = c.Text(option)
		} else if c.Text(option) != "" {
			cfg.SetDefault(key, c.Text(option))
		}
	}
}

// withConfig returns an action that gets the client's configuration, with a default for client.id.
func withConfig(id string, action func(*call, *client.Config) error) func(*call) error {
	return func(c *call) error {
		cfg, err := c.clientConfig()
		if err != nil {
			return err
		}
		cfg.SetDefault("client.id", id)
		return action(c, cfg)
	}
}

// poller is a client.Consumer or a client.ShareConsumer.
type poller interface {
	Poll(ctx context.Context, limit int, handle func([]*kgo.Record) error) error
	Close()
}

// pollWithin is Poll with a timeout. A negative one is unlimited.
func pollWithin(
	ctx context.Context, consumer poller, timeout time.Duration, limit int, handle func([]*kgo.Record) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, choose(timeout < 0, math.MaxInt64, timeout))
	defer cancel()
	return consumer.Poll(ctx, limit, handle)
}
