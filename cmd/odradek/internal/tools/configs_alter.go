package tools

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
)

// configChange is what kafka-configs --alter does.
type configChange struct {
	entity
	added   map[string]string
	deleted []string
}

func (x configChange) keys() []string {
	return slices.Concat(x.deleted, java.HashSet(sortedKeys(x.added)))
}

func alterConfigs(c *call) (err error) {
	x := configChange{entity: entityOf(c), deleted: splitList(join(c.All("delete-config"), ","))}
	x.added, err = addedConfigs(c)
	if err != nil {
		return err
	}
	if err := x.apply(c); err != nil {
		return err
	}
	if x.names[0] == "" {
		c.printf("Completed updating default config for %s in the cluster.\n", x.types[0])
	} else {
		c.printf("Completed updating config for %s %s.\n", x.singular(), x.names[0])
	}
	return nil
}

func (x configChange) apply(c *call) error {
	kind, ok := configResources[x.types[0]]
	if !ok {
		return x.applyToQuotasOrUser(c)
	}
	if x.is("broker-loggers") {
		loggers, err := c.admin.Configs(kind, x.names[0])
		unknown := without(x.keys(), mapped(loggers, func(e admin.ConfigEntry) string { return e.Name })...)
		if err != nil || len(unknown) > 0 {
			return cmp.Or(err, failf("Invalid broker logger(s): %s", join(unknown, ",")))
		}
	}
	return c.admin.AlterConfigs(kind, x.names[0], x.added, x.deleted...)
}

// addedConfigs returns the configs of --add-config or --add-config-file.
func addedConfigs(c *call) (map[string]string, error) {
	all, err := client.ReadProperties(c.Text("add-config-file"))
	if c.Has("add-config") {
		all, err = parseConfigPairs(c.Text("add-config"))
	}
	valid := regexp.MustCompile(`^[$a-zA-Z0-9._-]*$`)
	return all, cmp.Or(err, untilError(sortedKeys(all), func(key string) error {
		return failIf(!valid.MatchString(key), "Invalid character found for config key: %s", key)
	}))
}

// parseConfigPairs parses a=1,b=[x,y].
func parseConfigPairs(text string) (map[string]string, error) {
	all := map[string]string{}
	for _, pair := range splitOutsideBrackets(strings.TrimRight(text, ","), ',') {
		parts := splitOutsideBrackets(pair, '=')
		if len(parts) != 2 {
			return nil, failf(`Invalid entity config: all configs to be added must be in the format ` +
				`"key=val" or  "key=[val1,val2]" to group values which contain commas.`)
		}
		all[strings.TrimSpace(parts[0])] = strings.TrimSpace(strings.NewReplacer("[", "", "]", "").Replace(parts[1]))
	}
	return all, nil
}

func splitOutsideBrackets(text string, separator rune) (parts []string) {
	start, isInside := 0, false
	for i, r := range text {
		if r == '[' || r == ']' {
			isInside = r == '['
		} else if r == separator && !isInside {
			parts, start = append(parts, text[start:i]), i+1
		}
	}
	return append(parts, text[start:])
}
