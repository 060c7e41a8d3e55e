package tools

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

// anyDir leaves the choice of the log directory to the broker.
const anyDir = "any"

// assignment has the replicas of a partition.
type assignment struct {
	admin.Partition
	Replicas []int32  `json:"replicas"`
	LogDirs  []string `json:"log_dirs"` // one for each replica, or nil
}

func newAssignment(p admin.Partition, replicas []int32) assignment {
	return assignment{p, replicas, slices.Repeat([]string{anyDir}, len(replicas))}
}

func (a assignment) status(isActive bool, current []int32) string {
	if isActive || slices.Equal(current, a.Replicas) {
		return fmt.Sprintf("Reassignment of partition %s is %s.", a, choose(isActive, "still in progress", "completed"))
	}
	return fmt.Sprintf("There is no active reassignment of partition %s, but replica set is %s rather than %s.",
		a, join(current, ","), join(a.Replicas, ","))
}

// reassignmentPlan is the content of a reassignment file, sorted by partition.
type reassignmentPlan []assignment

func readPlan(file string) (reassignmentPlan, error) {
	plan, err := readJSONList[assignment](file, "partitions", "topic", "partition", "replicas")
	slices.SortFunc(plan, func(a, b assignment) int { return a.Compare(b.Partition) })
	return plan, cmp.Or(err, untilError(plan, func(a assignment) error {
		return failIf(a.LogDirs != nil && len(a.LogDirs) != len(a.Replicas),
			"Size of replicas list [%s] is different from size of log dirs list [%s] for partition %s",
			join(a.Replicas, ", "), join(a.LogDirs, ", "), a)
	}))
}

// String returns the plan as JSON.
func (plan reassignmentPlan) String() string {
	return java.Object{"version", 1, "partitions", plan}.String()
}

func (plan reassignmentPlan) partitions() []admin.Partition {
	return mapped(plan, func(a assignment) admin.Partition { return a.Partition })
}

func (plan reassignmentPlan) topics() []string { return admin.TopicsOf(plan.partitions()) }

func (plan reassignmentPlan) brokers() []int32 {
	return distinct(slices.Concat(mapped(plan, func(a assignment) []int32 { return a.Replicas })...))
}

// check returns an error if the plan cannot be executed with these brokers.
func (plan reassignmentPlan) check(live []int32) error {
	repeated, unknown := duplicates(plan.partitions()), without(plan.brokers(), live...)
	return cmp.Or(failIf(len(plan) == 0, "Partition reassignment list cannot be empty"),
		failIf(repeated != nil, "Partition reassignment contains duplicate topic partitions: %s", join(repeated, ",")),
		untilError(plan, assignment.check),
		failIf(len(unknown) > 0, "Unknown broker id %d", cmp.Or(unknown...)))
}

func (a assignment) check() error {
	return cmp.Or(
		failIf(len(a.Replicas) == 0, "Partition replica list cannot be empty"),
		failIf(duplicates(a.Replicas) != nil,
			"Partition replica lists may not contain duplicate entries: %s contains multiple entries for %s",
			a, join(duplicates(a.Replicas), ",")),
	)
}

// rollbackPlan checks a plan, and returns the current assignments of its partitions in the same order.
func rollbackPlan(c *call, plan reassignmentPlan) (reassignmentPlan, error) {
	live, err := c.admin.NodeIDs()
	if err := cmp.Or(err, plan.check(live)); err != nil {
		return nil, err
	}
	current, err := currentAssignments(c, plan.topics(), live)
	missing := filtered(plan, func(a assignment) bool { return current[a.Partition].Replicas == nil })
	if len(missing) > 0 {
		return nil, cmp.Or(
			err,
			java.Errorf(kerr.UnknownTopicOrPartition, "Unable to find partition: %s", join(missing, ", ")),
		)
	}
	return mapped(plan, func(a assignment) assignment { return current[a.Partition] }), err
}

// currentAssignments returns the replicas of topics, with their directories on the live brokers.
func currentAssignments(c *call, names []string, live []int32) (map[admin.Partition]assignment, error) {
	if len(names) == 0 {
		return nil, nil
	}
	found, err := c.admin.Partitions(names...)
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return nil, java.Errorf(kerr.UnknownTopicOrPartition, "Topic %s not found.",
			cmp.Or(without(names, admin.TopicsOf(admin.Sorted(found))...)...))
	}
	all := map[admin.Partition]assignment{}
	for p, described := range found {
		all[p] = newAssignment(p, described.Replicas)
	}
	return all, cmp.Or(err, untilError(live, func(broker int32) error { return fillLogDirs(c, all, broker) }))
}

func fillLogDirs(c *call, all map[admin.Partition]assignment, broker int32) error {
	dirs, err := c.admin.LogDirs(broker, admin.Sorted(all)...)
	for _, dir := range dirs {
		for p, replica := range dir.Replicas {
			if i := slices.Index(all[p].Replicas, broker); i >= 0 && !replica.IsFuture {
				all[p].LogDirs[i] = dir.Path
			}
		}
	}
	return err
}
