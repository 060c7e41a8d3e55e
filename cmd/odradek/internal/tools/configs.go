package tools

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var configsTool = Tool{
	Command: options.Command{
		Name:    "kafka-configs",
		Summary: "Manage dynamic configs, quotas and SCRAM users.",
		Table: connectionOptions + controllerOption + `
	--describe                         Print the dynamic configs.
	--all                              Also print static configs and defaults.
	--alter                            Change configs.
	--add-config <pairs>               Configs to set: a=1,b=[x,y].
	--add-config-file <file>           Properties file with configs to set.
	--delete-config <keys> repeatable  Configs to remove, separated by commas.
	--entity-type <` + strings.Join(entityTypes, "|") + `> repeatable  Type of the entity.
	--entity-name <name> repeatable    Name of the entity.
	--entity-default                   The default for all entities of the type.
	--topic <name>                     Short for the type topics and a name.
	--client <id>                      Short for the type clients and a name.
	--user <name>                      Short for the type users and a name.
	--broker <id>                      Short for the type brokers and a name.
	--broker-logger <id>               Short for the type broker-loggers and a name.
	--ip <address>                     Short for the type ips and a name.
	--client-metrics <name>            Short for the type client-metrics and a name.
	--group <name>                     Short for the type groups and a name.
	--client-defaults                  The default for all clients.
	--user-defaults                    The default for all users.
	--broker-defaults                  The default for all brokers.
	--ip-defaults                      The default for all addresses.`,
	},
	check:           checkConfigsOptions,
	run:             withAdmin(actions{"describe": describeConfigs, "alter": alterConfigs}.byOption),
	report:          reportConfigsError,
	badOptionFormat: "%v",
}

var (
	entityTypes = []string{
		"broker-loggers", "topics", "clients", "users", "brokers", "ips", "client-metrics", "groups",
	}
	entityShorthands = []string{"topic", "client", "user", "broker", "broker-logger", "ip", "client-metrics", "group",
		"client-defaults", "user-defaults", "broker-defaults", "ip-defaults"}
)

func reportConfigsError(c *call, err error) int {
	if isType[*java.Exception](err) {
		args := regexp.MustCompile(`password=[^\]]*`).ReplaceAllString(join(c.args, " "), "password=[hidden]")
		c.notef("Error while executing config command with args '%s'", args)
	}
	return c.fail(err)
}

// entity is what has configs. It has one type, or the types users and clients. The name "" is the default.
type entity struct{ types, names []string }

func entityOf(c *call) entity {
	e, names := entity{types: slices.Clone(c.All("entity-type"))}, c.All("entity-name")
	for _, option := range c.Given {
		switch option {
		case "entity-name":
			e.names, names = append(e.names, names[0]), names[1:]
		case "entity-default":
			e.names = append(e.names, "")
		}
	}
	for _, option := range c.Among(entityShorthands...) {
		e.types = append(e.types, strings.TrimSuffix(strings.TrimSuffix(option, "-defaults"), "s")+"s")
		e.names = append(e.names, c.Text(option))
	}
	return e
}

func (e entity) is(types ...string) bool { return len(without(e.types, types...)) < len(e.types) }

func (e entity) singular() string { return strings.TrimSuffix(e.types[0], "s") }

func checkConfigsOptions(c *call) error {
	e := entityOf(c)
	return cmp.Or(
		usageIf(c.Count("describe", "alter") != 1, "Command must include exactly one action: --describe, --alter"),
		c.Exclude("describe", "add-config", "delete-config"),
		failIf(!c.Has("bootstrap-server", "bootstrap-controller"),
			"Either --bootstrap-server or --bootstrap-controller must be specified."),
		e.checkTypes(),
		failIf(c.Has("entity-type", "entity-name", "entity-default") && c.Has(entityShorthands...),
			"--entity-{type,name,default} should not be used in conjunction with specific entity flags"),
		failIf(c.Count("bootstrap-server", "bootstrap-controller") == 2,
			"Only one of --bootstrap-server or --bootstrap-controller can be specified"),
		untilError(without(e.names, ""), e.checkName),
		checkConfigsAction(c, e),
	)
}

func (e entity) checkTypes() error {
	unknown := without(e.types, entityTypes...)
	return cmp.Or(
		failIf(duplicates(e.types) != nil, "Duplicate entity type(s) specified: %s", join(duplicates(e.types), ",")),
		failIf(len(unknown) > 0, "Invalid entity type %s, "+
			"the entity type must be one of %s with a --bootstrap-server or --bootstrap-controller argument",
			cmp.Or(unknown...), join(entityTypes, ", ")),
		failIf(len(e.types) == 0, "At least one entity type must be specified"),
		failIf(len(e.types) > 1 && len(without(e.types, "users", "clients")) > 0,
			"Only 'users' and 'clients' entity types may be specified together"),
	)
}

func (e entity) checkName(name string) error {
	if e.is("ips") {
		_, err := net.LookupHost(name)
		return failIf(err != nil, "The entity name for ips must be a valid IP or resolvable host, but it is: %s", name)
	}
	_, err := strconv.ParseInt(name, 10, 32)
	return failIf(err != nil && e.is("brokers", "broker-loggers"),
		"The entity name for %s must be a valid integer broker id, but it is: %s", cmp.Or(e.types...), name)
}

func checkConfigsAction(c *call, e entity) error {
	hasDefault := e.is("users", "clients", "brokers", "ips")
	hasName := cmp.Or(e.names...) != ""
	types := join(e.types, ",")
	if c.Has("describe") {
		return cmp.Or(
			failIf(!hasDefault && c.Has("entity-default"),
				"--entity-default must not be specified with --describe of %s", types),
			failIf(e.is("broker-loggers") && !hasName, "An entity name must be specified with --describe of %s", types),
		)
	}
	return cmp.Or(
		failIf(hasDefault && e.names == nil,
			"An entity-name or default entity must be specified with --alter of users, clients, brokers or ips"),
		failIf(!hasDefault && !hasName, "An entity name must be specified with --alter of %s", types),
		failIf(c.Count("add-config", "add-config-file") == 2,
			"Only one of --add-config or --add-config-file must be specified"),
		failIf(!c.Has("add-config", "add-config-file", "delete-config"),
			"At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter"),
		failIf(len(e.types) != len(e.names), "An entity name must be specified for every entity type"),
	)
}
