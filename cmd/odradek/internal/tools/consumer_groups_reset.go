package tools

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
)

var resetScenarios = []string{
	"to-offset", "to-datetime", "by-duration", "to-earliest", "to-latest", "to-current", "shift-by", "from-file",
}

func checkResetOptions(c *call) error {
	if !c.Has("dry-run", "execute") {
		c.notef("WARN: No action will be performed as the --execute option is missing. In version 5.0, " +
			"this command will require either --dry-run or --execute " +
			"to be specified. You should add the --dry-run option explicitly if you are scripting this command " +
			"and want to keep the current default behavior without prompting.")
	}
	scenario := c.firstGiven(resetScenarios...)
	return cmp.Or(
		usageIf(c.Count("dry-run", "execute") == 2,
			"Option [reset-offsets] only accepts one of [execute] and [dry-run]"),
		c.Exclude(scenario, without(resetScenarios, scenario)...),
		usageIf(!c.Has("all-topics", "topic", "from-file"),
			"One of the reset scopes should be defined: --all-topics, --topic."),
		usageIf(scenario == "", "Option '[reset-offsets]' requires one of the following scenarios: [[%s]]",
			join(resetScenarios, "], [")),
	)
}

func resetOffsets(c *call) error {
	names, err := namedGroups(c, isConsumerGroup)
	if err != nil {
		return err
	}
	return resetEach(c, names, resetGroup)
}

// resetEach calls reset for each group, and prints the new offsets.
func resetEach(c *call, names []string, reset func(*call, string) ([]admin.PartitionReset, error)) error {
	var rows [][]string
	for _, name := range names {
		plan, err := reset(c, name)
		if err != nil {
			return err
		}
		for _, r := range plan {
			rows = append(rows, console.Row(name, r.Topic, r.Partition, r.Offset))
		}
	}
	if c.Has("export") || len(names) == 0 {
		return exportOffsets(c, rows)
	}
	c.println("\n" +
		formatColumns(rows, growing("GROUP", 15), growing("TOPIC", 15), fixed("PARTITION", 10), fixed("NEW-OFFSET", 0)))
	return nil
}

// resetGroup returns the new offsets of a group, and commits them with --execute.
func resetGroup(c *call, name string) ([]admin.PartitionReset, error) {
	g, err := describeGroup(c, name)
	if ignore(err, kerr.GroupIDNotFound) != nil {
		return nil, err
	}
	if err == nil && g.State != "Empty" {
		c.printf("\nError: Assignments can only be reset if the group '%s' is inactive, but the current state is %s.\n",
			name, g.State)
		return nil, nil
	}
	return resetStored(c, admin.OffsetStore{Client: c.admin.Kadm(), Group: name})
}

func resetStored(c *call, store admin.OffsetStore) ([]admin.PartitionReset, error) {
	plan, err := planReset(c, store)
	if err == nil && len(plan) > 0 && c.Has("execute") {
		err = store.Reset(c.admin.Context(), plan)
	}
	return plan, err
}

func planReset(c *call, store admin.OffsetStore) ([]admin.PartitionReset, error) {
	spec, specErr := resetSpec(c)
	base, set, err := resetBase(c, store)
	if err := cmp.Or(specErr, err); err != nil || len(set) == 0 {
		return nil, err
	}
	if err := checkResetPartitions(c, set, base); err != nil {
		return nil, err
	}
	plan, err := admin.PlanReset(c.admin.Context(), c.admin.Brokers, spec, set, base)
	plan = java.HashOrder(plan, func(r admin.PartitionReset) int32 {
		return client.Hash(admin.PartitionOf(r.Topic, r.Partition))
	})
	for _, r := range plan {
		warnAboutReset(c, spec, r, base[r.Topic][r.Partition].At)
	}
	return plan, err
}

// resetBase returns the offsets from which the new ones are computed, and the partitions to reset.
func resetBase(c *call, store admin.OffsetStore) (kadm.OffsetResponses, kadm.TopicsSet, error) {
	if c.Has("from-file") {
		base, err := importOffsets(c, store.Group)
		return base, admin.CommittedPartitions(base), err
	}
	base, all, err := store.Fetch(c.admin.Context())
	if err != nil || c.Has("all-topics") {
		return base, all, err
	}
	set, err := parseTopicArgs(c, c.All("topic")...)
	return base, set, err
}

func resetSpec(c *call) (admin.ResetSpec, error) {
	switch c.firstGiven(resetScenarios...) {
	case "to-offset":
		return admin.ResetSpec{Offset: new(c.Long("to-offset"))}, nil
	case "shift-by", "from-file": // the offsets of a file are shifted by 0
		return admin.ResetSpec{Shift: new(c.Long("shift-by"))}, nil
	case "to-datetime":
		t, err := java.ParseDateTime(c.Text("to-datetime"))
		return admin.ResetSpec{Since: &t}, err
	case "by-duration":
		d, err := java.ParseDuration(c.Text("by-duration"))
		return admin.ResetSpec{Since: new(time.Now().Add(-d))}, err
	}
	return admin.ResetSpec{
		Earliest: c.Has("to-earliest"), Latest: c.Has("to-latest"), Current: c.Has("to-current"),
	}, nil
}

func checkResetPartitions(c *call, set kadm.TopicsSet, base kadm.OffsetResponses) error {
	known, err := c.admin.Partitions(set.Topics()...)
	var all []admin.Partition
	set.Sorted().Each(func(topic string, index int32) { all = append(all, admin.PartitionOf(topic, index)) })
	missing := filtered(all, func(p admin.Partition) bool { return known[p].Replicas == nil })
	leaderless := filtered(all, func(p admin.Partition) bool { return known[p].Leader < 0 })
	uncommitted := filtered(all, func(p admin.Partition) bool { return base[p.Topic][p.Index].Topic == "" })
	return cmp.Or(err,
		choose(len(missing) > 0,
			java.Errorf(kerr.UnknownTopicOrPartition, `The partitions "%s" do not exist`, join(missing, ",")), nil),
		choose(len(leaderless) > 0,
			java.Errorf(kerr.LeaderNotAvailable, `The partitions "%s" have no leader`, join(leaderless, ",")), nil),
		usageIf(c.Has("shift-by") && len(uncommitted) > 0,
			"Cannot shift offset for partition %s since there is no current committed offset", cmp.Or(uncommitted...)))
}

// warnAboutReset reports a new offset that is not the requested one.
func warnAboutReset(c *call, spec admin.ResetSpec, r admin.PartitionReset, base int64) {
	if r.IsPastEnd {
		c.printf("\nWarn: Partition %d from topic %s is empty. Falling back to latest known offset.\n",
			r.Partition, r.Topic)
	}
	requested := *cmp.Or(spec.Offset, &r.Offset)
	if spec.Shift != nil {
		requested = base + *spec.Shift
	}
	if requested != r.Offset {
		c.logf("WARN", "New offset (%d) is %s offset for topic partition %s-%d. Value will be set to %d.",
			requested, choose(requested > r.Offset, "higher than latest", "lower than earliest"), r.Topic,
			r.Partition, r.Offset)
	}
}
