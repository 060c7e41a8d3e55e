package container

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"odradek/node/config"
)

// bitnamiName matches the variables of the image bitnami/kafka from which it derives settings for SASL and TLS.
var bitnamiName = regexp.MustCompile(`^KAFKA_(CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD)|` +
	`CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(.+_)?CLIENT_AUTH)|CLIENT_(LISTENER_NAME|SASL_MECHANISM))$`)

// bitnamiDirs are where that image looks for certificates and a JAAS file.
var bitnamiDirs = []string{"/bitnami/kafka/config/", "/opt/bitnami/kafka/config/"}

// bitnamiAliases are older names of variables.
var bitnamiAliases = map[string]string{
	"KAFKA_KRAFT_CLUSTER_ID": "CLUSTER_ID",
	"KAFKA_BROKER_USER":      "KAFKA_CLIENT_USERS",
	"KAFKA_BROKER_PASSWORD":  "KAFKA_CLIENT_PASSWORDS",
	"KAFKA_CLIENT_LISTENER":  "KAFKA_CLIENT_LISTENER_NAME",
}

// renameBitnami gives the variables of the image bitnami/kafka their official names, and returns a
// warning for each. If both names are set, the official one counts.
func (v variables) renameBitnami() (warnings []string) {
	for _, name := range v.names() {
		official := officialName(name)
		if official == name {
			continue
		}
		if _, both := v[official]; both {
			warnings = append(warnings, fmt.Sprintf("%s is ignored because %s is set", name, official))
		} else {
			v[official] = v[name]
			warnings = append(warnings, fmt.Sprintf("%s is accepted; its official name is %s", name, official))
		}
		delete(v, name)
	}
	return warnings
}

// protocolNames keeps the underscore in the names of listeners that Bitnami's image knows.
var protocolNames = strings.NewReplacer("SASL_SSL", "SASL__SSL", "SASL_PLAINTEXT", "SASL__PLAINTEXT")

// officialName returns the name that a variable has in apache/kafka.
func officialName(name string) string {
	if rest, ok := strings.CutPrefix(name, "KAFKA_CFG_"); ok {
		return "KAFKA_" + protocolNames.Replace(rest)
	}
	if official, ok := bitnamiAliases[name]; ok {
		return official
	}
	return name
}

// takeBitnami removes the variables that match bitnamiName, and returns those that are not empty. NAME_FILE
// names a file with the value of NAME.
func (v variables) takeBitnami(read ReadFile) (variables, error) {
	taken := variables{}
	for _, name := range v.names() { // NAME comes before NAME_FILE
		value := v[name]
		base := strings.TrimSuffix(name, "_FILE")
		switch {
		case bitnamiName.MatchString(name):
			base = name
		case !bitnamiName.MatchString(base):
			continue
		case value != "":
			content, err := read(value)
			if err != nil { // it may show a password
				return nil, fmt.Errorf("%s must be the path of a readable file", name)
			}
			value = strings.TrimRight(string(content), "\n")
		}
		delete(v, name)
		if value != "" {
			taken[base] = value
		}
	}
	return taken, nil
}

// addBitnami adds the settings that Bitnami's image derives from its variables and mounted files. Properties
// that are set take precedence.
func (c *Config) addBitnami(v variables, read ReadFile) error {
	for _, name := range []string{"KAFKA_CLIENT_LISTENER_NAME", "KAFKA_CLIENT_SASL_MECHANISM"} {
		if v[name] != "" {
			c.Warnings = append(c.Warnings, name+" is ignored: Odradek writes no configuration for clients")
		}
	}
	c.JAASFile = findBitnamiFile("kafka_jaas.conf", read)
	node, err := c.loadListeners()
	if err != nil && len(v) > 0 {
		return err
	}
	if err != nil {
		return nil // config.Load reports it, with the line
	}
	c.addBitnamiTLS(v, node, read)
	return c.addBitnamiSASL(v, node)
}

// loadListeners returns a configuration that has only the roles and the listeners.
func (c *Config) loadListeners() (*config.Broker, error) {
	values := c.values()
	maps.DeleteFunc(values, func(key, _ string) bool {
		return !slices.Contains([]string{
			"process.roles", "node.id", "broker.id", "listeners", "advertised.listeners", "inter.broker.listener.name",
			"security.inter.broker.protocol", "listener.security.protocol.map", "controller.listener.names",
			"controller.quorum.voters", "controller.quorum.bootstrap.servers",
		}, key)
	})
	node, _, err := config.Load(config.SettingsFrom(values), nil)
	return node, err
}

// findBitnamiFile returns the path of a mounted file, or "".
func findBitnamiFile(name string, read ReadFile) string {
	for _, dir := range bitnamiDirs {
		if _, err := read(dir + name); !errors.Is(err, fs.ErrNotExist) {
			return dir + name
		}
	}
	return ""
}
