package config

import (
	"fmt"
	"strings"

	"odradek/node/env"
)

// LogLevels returns the levels at the start, from odradek.log.level and odradek.loggers, and the names of the
// loggers that do not exist. Those are no error, because configurations for Kafka name Java classes.
func (b *Broker) LogLevels() (levels env.LogLevels, unknown []string) {
	levels = env.DefaultLogLevels
	levels[env.RootLogger], _ = env.ParseLevel(strings.ToUpper(b.textValue("odradek.log.level")))
	for _, element := range b.listValue("odradek.loggers") {
		name, level, _ := parseLoggerLevel(element)
		if logger, ok := env.ParseLogger(name); ok {
			levels[logger] = level
		} else {
			unknown = append(unknown, name)
		}
	}
	return levels, unknown
}

// parseLoggerLevel parses "logger=LEVEL".
func parseLoggerLevel(element string) (name string, level env.Level, ok bool) {
	name, levelName, _ := strings.Cut(element, "=")
	level, ok = env.ParseLevel(strings.ToUpper(strings.TrimSpace(levelName)))
	return strings.TrimSpace(name), level, ok
}

// loggerLevels accepts a list of "logger=LEVEL".
func loggerLevels(v value) error {
	for _, element := range v.([]string) {
		if _, _, ok := parseLoggerLevel(element); !ok {
			return fmt.Errorf("%q must be logger=LEVEL, with one of %s", element, strings.Join(env.LevelNames, ", "))
		}
	}
	return nil
}
