package container

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"odradek/node/config"
)

// Paths in the image, the same as in apache/kafka.
const (
	DefaultFile = "/etc/kafka/docker/server.properties"  // used if no property is set
	MountedFile = "/mnt/shared/config/server.properties" // optional
	FinalFile   = "/opt/kafka/config/server.properties"  // the result, for tools

	secretsDir = "/etc/kafka/secrets"
	dataDir    = "/var/lib/kafka/data"
)

// ReadFile returns the content of a file, like os.ReadFile.
type ReadFile func(path string) ([]byte, error)

// Config is the configuration of a node in a container.
type Config struct {
	File      []config.Setting // of MountedFile or DefaultFile
	Overrides []config.Setting // of the environment; they take precedence
	Warnings  []string         // for the log
	Users     []User           // from Bitnami's variables
	JAASFile  string           // mounted for Bitnami's image; "": none
}

// Configure returns the configuration for an environment, a list of NAME=value in which later
// entries replace earlier ones. It does not validate the properties: config.Load does.
func Configure(environment []string, read ReadFile) (*Config, error) {
	v := parseVariables(environment)
	c := &Config{Warnings: v.renameBitnami()}
	bitnami, err := v.takeBitnami(read)
	if err := errors.Join(err, v.completeListeners(), v.resolveSecrets(read)); err != nil {
		return nil, err
	}
	c.Overrides, err = v.properties()
	if err != nil {
		return nil, err
	}
	if err := c.readFile(read); err != nil {
		return nil, err
	}
	if c.hasAny("zookeeper.connect") && !c.hasAny("process.roles") {
		// Each broker would start as a cluster of its own.
		return nil, errors.New("zookeeper.connect is set, but Odradek, like Kafka 4, does not use ZooKeeper: " +
			"set KAFKA_PROCESS_ROLES and KAFKA_CONTROLLER_QUORUM_VOTERS instead")
	}
	c.addOwnSettings(v)
	return c, c.addBitnami(bitnami, read)
}

// readFile reads MountedFile, or DefaultFile if that is missing or blank and there are no overrides.
func (c *Config) readFile(read ReadFile) error {
	path := MountedFile
	text, err := read(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if strings.TrimSpace(string(text)) == "" && len(c.Overrides) == 0 {
		path = DefaultFile
		text, err = read(path)
		if err != nil {
			return fmt.Errorf("%w. Outside of the image, use \"odradek serve\"", err)
		}
	}
	c.File, err = config.Parse(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// values returns the effective properties.
func (c *Config) values() map[string]string { return config.Values(slices.Concat(c.File, c.Overrides)) }

// hasAny reports whether one of the properties is set.
func (c *Config) hasAny(keys ...string) bool {
	return slices.ContainsFunc(slices.Concat(c.File, c.Overrides), func(s config.Setting) bool {
		return slices.Contains(keys, s.Key)
	})
}

var (
	controlEscapes   = strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", `\r`, "\t", `\t`, "\f", `\f`)
	separatorEscapes = strings.NewReplacer(" ", `\ `, "=", `\=`, ":", `\:`, "#", `\#`, "!", `\!`)
)

// Text returns the effective properties as a file, sorted by name. It may contain passwords.
func (c *Config) Text() string {
	var b strings.Builder
	b.WriteString("# Written at each start of the container. Changes have no effect on the node.\n")
	values := c.values()
	for _, key := range slices.Sorted(maps.Keys(values)) {
		value := controlEscapes.Replace(values[key])
		if strings.HasPrefix(value, " ") {
			value = `\` + value
		}
		fmt.Fprintf(&b, "%s=%s\n", separatorEscapes.Replace(controlEscapes.Replace(key)), value)
	}
	return b.String()
}
