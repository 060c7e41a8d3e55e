package cluster

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/node/host/security"
)

// Security returns the settings of --command-config. Without it connections are plain text.
func (f Flags) Security() (c security.Client, err error) {
	if f.CommandConfig == "" {
		return c, nil
	}
	c, err = security.ReadClient(f.CommandConfig)
	if err != nil {
		return c, fmt.Errorf("--command-config %s: %w", f.CommandConfig, err)
	}
	return c, nil
}

// securityOptions leaves the login to franz-go, which repeats it before a session expires.
func securityOptions(c security.Client) (opts []kgo.Opt) {
	if c.SASL != nil {
		opts = append(opts, kgo.SASL(c.SASL.Mechanism))
	}
	return opts
}
