package container

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"odradek/node/config"
)

// variables are the environment, by name.
type variables map[string]string

// javaVariables configure Java or its logging, and are not properties.
var javaVariables = []string{
	"KAFKA_GC_LOG_OPTS", "KAFKA_HEAP_OPTS", "KAFKA_JMX_HOSTNAME", "KAFKA_JMX_OPTS",
	"KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_LOG4J_LOGGERS", "KAFKA_LOG4J_OPTS",
	"KAFKA_LOG4J_ROOT_LOGLEVEL", "KAFKA_OPTS", "KAFKA_TOOLS_LOG4J_LOGLEVEL", "KAFKA_VERSION",
}

func parseVariables(environment []string) variables {
	v := variables{}
	for _, entry := range environment {
		name, value, _ := strings.Cut(entry, "=")
		v[name] = value
	}
	return v
}

func (v variables) names() []string { return slices.Sorted(maps.Keys(v)) }

// listenerHost matches the host of a listener, with the separators around it.
var listenerHost = regexp.MustCompile(`://(\[[^\]]*\]|[^:]*):`)

// completeListeners lets a broker without KAFKA_LISTENERS listen at its advertised ports. A node
// that is only a controller must not have KAFKA_ADVERTISED_LISTENERS.
func (v variables) completeListeners() error {
	advertised := v["KAFKA_ADVERTISED_LISTENERS"]
	isOnlyController := v["KAFKA_PROCESS_ROLES"] == "controller"
	switch {
	case isOnlyController && advertised != "":
		return errors.New("KAFKA_ADVERTISED_LISTENERS is set on a node that is only a controller: remove it, " +
			"or add broker to KAFKA_PROCESS_ROLES")
	case isOnlyController:
		delete(v, "KAFKA_ADVERTISED_LISTENERS")
	case advertised != "" && v["KAFKA_LISTENERS"] == "":
		v["KAFKA_LISTENERS"] = listenerHost.ReplaceAllString(advertised, "://0.0.0.0:")
	}
	return nil
}

// underscores translates the separators in the name of a variable into those of a property.
var underscores = strings.NewReplacer("___", "-", "__", "_", "_", ".")

// properties returns the settings of the KAFKA_* variables. As in Kafka, a value is text of a
// properties file: backslashes are escapes, and a new line begins another property.
func (v variables) properties() (all []config.Setting, _ error) {
	for _, name := range v.names() {
		rest, ok := strings.CutPrefix(name, "KAFKA_")
		if !ok || slices.Contains(javaVariables, name) {
			continue
		}
		settings, err := config.Parse(underscores.Replace(strings.ToLower(rest)) + "=" + v[name])
		if err != nil {
			// err may show a password
			return nil, fmt.Errorf(`%s: \u needs four hexadecimal digits. Write \\ for a backslash`, name)
		}
		for _, s := range settings {
			all = append(all, config.Setting{Key: s.Key, Value: s.Value})
		}
	}
	return all, nil
}
