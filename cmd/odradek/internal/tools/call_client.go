package tools

import (
	"strings"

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
		all["bootstrap.servers"], all["bootstrap.controllers"] = c.Text("bootstrap-server"), c.Text("bootstrap-controller")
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
		if c.admin, err = cfg.DialAdmin(c.ctx); err != nil {
			return err
		}
		defer c.admin.Close()
		return action(c)
	}
}
