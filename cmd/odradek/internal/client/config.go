package client

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/java"
	"odradek/node/config"
	"odradek/node/host/secrets"
)

// Config is the configuration of a client. Unknown properties are ignored, as in Java.
type Config struct {
	Properties map[string]string
	Warn       func(text string) // reports failed connections; called from any goroutine
	NoWait     bool              // fail at once if no bootstrap server is reachable

	invalid error // about the first property whose value could not be used
}

// ReadProperties reads a properties file. Without a name it returns an empty map.
func ReadProperties(file string) (map[string]string, error) {
	if file == "" {
		return map[string]string{}, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	settings, err := config.Parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return config.Values(settings), nil
}

// SetDefault sets a property unless it is set already.
func (c *Config) SetDefault(key, value string) {
	if _, ok := c.Properties[key]; !ok {
		c.Properties[key] = value
	}
}

// ResolveSecrets replaces the variables of config providers.
func (c *Config) ResolveSecrets() error {
	settings, err := secrets.NewProviders(c.Properties).Resolve(config.SettingsFrom(c.Properties))
	c.Properties = config.Values(settings)
	return err
}

func (c *Config) text(key, fallback string) string {
	return cmp.Or(strings.TrimSpace(c.Properties[key]), fallback)
}

// reject records an invalid property. The next dial fails with it.
func (c *Config) reject(key, reason string) {
	c.invalid = cmp.Or[error](c.invalid,
		java.InputError(fmt.Sprintf("Invalid value %s for configuration %s: %s", c.Properties[key], key, reason)))
}

// number returns a property that is not negative. Values beyond 32 bits are cut.
func (c *Config) number(key string, fallback int) int32 {
	n, err := strconv.ParseInt(c.text(key, strconv.Itoa(fallback)), 10, 64)
	if err != nil {
		c.reject(key, "Not a number of type INT")
	} else if n < 0 {
		c.reject(key, "Value must be at least 0")
	}
	return int32(min(n, math.MaxInt32))
}

func (c *Config) millis(key string, fallback int) time.Duration {
	return time.Duration(c.number(key, fallback)) * time.Millisecond
}

// choice returns the entry of a table that a property names.
func choice[T any](c *Config, key, fallback string, table map[string]T) T {
	value, ok := table[strings.ToLower(c.text(key, fallback))]
	if !ok {
		c.reject(key, "String must be one of: "+strings.Join(slices.Sorted(maps.Keys(table)), ", "))
	}
	return value
}

func (c *Config) isEnabled(key string, fallback bool) bool {
	return choice(c, key, strconv.FormatBool(fallback), map[string]bool{"true": true, "false": false})
}

// clientOptions is a list of options for franz-go.
type clientOptions []kgo.Opt

func (o *clientOptions) addIf(condition bool, opts ...kgo.Opt) {
	if condition {
		*o = append(*o, opts...)
	}
}

func (c *Config) warnOfMissing(topic string) {
	c.Warn("Waiting for topic " + topic + ": UNKNOWN_TOPIC_OR_PARTITION")
}
