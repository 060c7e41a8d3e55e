package container

import (
	"regexp"

	"odradek/node/config"
)

const (
	defaultClusterID   = "5L6g3nShT-eMCtK--X86sw" // that of apache/kafka
	defaultHTTPAddress = ":9404"
)

// addOwnSettings adds the properties that Kafka's image does not set.
func (c *Config) addOwnSettings(v variables) {
	c.set("cluster.id", v["CLUSTER_ID"])
	c.setDefault("cluster.id", defaultClusterID)
	c.setDefault("odradek.http.address", httpAddress(v["KAFKA_OPTS"]+" "+v["KAFKA_JMX_OPTS"]+" "+v["EXTRA_ARGS"]))
	c.addLogLevels(v)
	if !c.hasAny("log.dirs", "log.dir") {
		c.set("log.dirs", dataDir)
	}
	if !c.hasAny("process.roles", "listeners", "advertised.listeners") {
		// Kafka does not start without roles. This is a single node, at the address of DefaultFile.
		c.set("advertised.listeners", "PLAINTEXT://localhost:9092")
	}
	if v["KAFKA_JMX_PORT"] != "" || v["JMX_PORT"] != "" {
		c.Warnings = append(c.Warnings, "Odradek has no JMX: read its metrics from /metrics at odradek.http.address")
	}
	if v["STORAGE_FORMAT_ARGS"] != "" {
		// Formatting at each start would let a voter that lost its volume vote under its old identity.
		c.Warnings = append(c.Warnings,
			"STORAGE_FORMAT_ARGS is ignored: format the volume once before the first start, see docs/operate/deploy.md")
	}
}

// set sets a property, unless the value is empty.
func (c *Config) set(key, value string) {
	if value != "" {
		c.Overrides = append(c.Overrides, config.Setting{Key: key, Value: value})
	}
}

// setDefault sets a property that has no value yet.
func (c *Config) setDefault(key, value string) {
	if !c.hasAny(key) {
		c.set(key, value)
	}
}

// exporterAgent matches the option that loads Prometheus' JMX exporter: JAR=[HOST:]PORT:FILE.
var exporterAgent = regexp.MustCompile(`-javaagent:[^=\s]*=(?:(\S*):)?([0-9]+):\S+\.ya?ml`)

// httpAddress returns the address of the JMX exporter in Java's options, where Prometheus expects
// the metrics, or else defaultHTTPAddress.
func httpAddress(javaOptions string) string {
	if m := exporterAgent.FindStringSubmatch(javaOptions); m != nil {
		return m[1] + ":" + m[2]
	}
	return defaultHTTPAddress
}
