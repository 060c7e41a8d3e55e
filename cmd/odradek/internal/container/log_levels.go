package container

import (
	"fmt"
	"slices"
	"strings"

	"odradek/node/env"
)

// addLogLevels adds the levels that are meant for Log4j. As there, an invalid one does not stop the
// start.
func (c *Config) addLogLevels(v variables) {
	const rootVariable, loggersVariable = "KAFKA_LOG4J_ROOT_LOGLEVEL", "KAFKA_LOG4J_LOGGERS"
	if v[rootVariable] != "" && c.checkLevel(rootVariable, v[rootVariable]) {
		c.set("odradek.log.level", v[rootVariable])
	}
	var valid []string
	for entry := range strings.SplitSeq(v[loggersVariable], ",") {
		if _, level, _ := strings.Cut(entry, "="); entry != "" && c.checkLevel(loggersVariable, level) {
			valid = append(valid, entry)
		}
	}
	c.set("odradek.loggers", strings.Join(valid, ","))
}

// checkLevel reports whether a level is valid, and adds a warning if it is not.
func (c *Config) checkLevel(variable, level string) bool {
	valid := slices.Contains(env.LevelNames, strings.ToUpper(strings.TrimSpace(level)))
	if !valid {
		c.Warnings = append(c.Warnings, fmt.Sprintf("%s: the level %q is ignored. Use one of %s",
			variable, level, strings.Join(env.LevelNames, ", ")))
	}
	return valid
}
