package config

import (
	"cmp"
	"errors"
)

// consumerKeys configure consumer groups (KIP-848).
var consumerKeys = []Key{
	{
		"group.consumer.assignment.interval.ms", integer, new("1000"), atLeast(0), ClusterWide | Supported,
		"Time between two assignments of a group.",
	},
	{
		"group.consumer.assignor.offload.enable", boolean, new("true"), nil, ClusterWide | Unlisted,
		"Whether assignments are computed in the background.",
	},
	{
		"group.consumer.assignors", list, new("uniform,range"), builtInAssignors, Supported,
		"Assignors; the first is the default.",
	},
	{
		"group.consumer.heartbeat.interval.ms", integer, new("5000"), atLeast(1), Supported,
		"Time between heartbeats of a member.",
	},
	{
		"group.consumer.max.assignment.interval.ms", integer, new("15000"), atLeast(0), Supported,
		"Greatest assignment interval that a group may have.",
	},
	{
		"group.consumer.max.heartbeat.interval.ms", integer, new("15000"), atLeast(1), Supported,
		"Greatest heartbeat interval that a group may have.",
	},
	{
		"group.consumer.max.session.timeout.ms", integer, new("60000"), atLeast(1), Supported,
		"Greatest session timeout that a group may have.",
	},
	{"group.consumer.max.size", integer, new(maxInt), atLeast(1), Supported, "Most members of a consumer group."},
	{
		"group.consumer.migration.policy", text, new("bidirectional"),
		oneOfFold("DISABLED", "DOWNGRADE", "UPGRADE", "BIDIRECTIONAL"), Supported,
		"Which way groups may change between the classic and the consumer protocol.",
	},
	{
		"group.consumer.min.assignment.interval.ms", integer, new("0"), atLeast(0), Supported,
		"Least assignment interval that a group may have.",
	},
	{
		"group.consumer.min.heartbeat.interval.ms", integer, new("5000"), atLeast(1), Supported,
		"Least heartbeat interval that a group may have.",
	},
	{
		"group.consumer.min.session.timeout.ms", integer, new("45000"), atLeast(1), Supported,
		"Least session timeout that a group may have.",
	},
	{
		"group.consumer.regex.refresh.interval.ms", integer, new("600000"), atLeast(10000), Unlisted | Supported,
		"How often topics are matched against subscribed patterns.",
	},
	{
		"group.consumer.session.timeout.ms", integer, new("45000"), atLeast(1), Supported,
		"Time without a heartbeat after which a member is removed from its group.",
	},
}

// assignorNames are the names of the assignors, by the values that select them.
var assignorNames = map[string]string{
	"uniform": "uniform", "org.apache.kafka.coordinator.group.assignor.UniformAssignor": "uniform",
	"range": "range", "org.apache.kafka.coordinator.group.assignor.RangeAssignor": "range",
}

// builtInAssignors accepts a list of assignors that Odradek has.
func builtInAssignors(v value) (err error) {
	for _, name := range v.([]string) {
		if assignorNames[name] == "" {
			err = errors.New("must be uniform, range or both")
		}
	}
	return cmp.Or(notEmpty(v), err)
}

// ConsumerAssignors returns the names of the assignors in group.consumer.assignors.
func (b *Broker) ConsumerAssignors() (names []string) {
	for _, given := range b.listValue("group.consumer.assignors") {
		names = append(names, assignorNames[given])
	}
	return names
}
