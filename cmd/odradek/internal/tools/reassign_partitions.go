package tools

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var reassignTool = Tool{
	Command: options.Command{
		Name:    "kafka-reassign-partitions",
		Summary: "Move replicas to other brokers.",
		Table: connectionOptions + controllerOption + `
	--generate                            Propose a plan.
	--execute                             Start the moves of a plan.
	--verify                              Print the progress of a plan. At its end, remove the throttles.
	--cancel                              Stop the moves of a plan.
	--list                                Print all moves that are in progress.
	--topics-to-move-json-file <file>     For --generate: {"topics":[{"topic":"t"}]}.
	--broker-list <ids>                   For --generate: the brokers, separated by commas.
	--disable-rack-aware                  For --generate: ignore racks.
	--reassignment-json-file <file>       The plan: {"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}.
	--additional                          Execute although other moves are in progress.
	--disallow-replication-factor-change  Refuse to change the number of replicas.
	--preserve-throttles                  Do not remove the throttles.
	--timeout <long> =10000               Longest wait for moves between log directories to start, in ms.
	--throttle <long> =-1                 Limit for moves between brokers, in bytes per second.
	--replica-alter-log-dirs-throttle <long> =-1  The same for moves between log directories.`,
	},
	check: checkReassignOptions,
	run: withAdmin(actions{"generate": generatePlan, "execute": withPlan(executePlan), "verify": withPlan(verifyPlan),
		"cancel": withPlan(cancelPlan), "list": listReassignments}.byOption, clientID("reassign-partitions-tool")),
	report: func(c *call, err error) int {
		c.printf("Error: %v\n", err)
		return 1
	},
	badOptionFormat: "%v",
}

// reassignActions has the options of each action, besides those for the connection to brokers.
var reassignActions = map[string]struct{ required, optional string }{
	"generate": {"topics-to-move-json-file, broker-list", "disable-rack-aware"},
	"execute": {
		"reassignment-json-file",
		"additional, throttle, replica-alter-log-dirs-throttle, timeout, disallow-replication-factor-change",
	},
	"verify": {"reassignment-json-file", "preserve-throttles"},
	"cancel": {"reassignment-json-file", "bootstrap-controller, preserve-throttles, timeout"},
	"list":   {"", "bootstrap-controller"},
}

func checkReassignOptions(c *call) error {
	action := c.firstGiven(sortedKeys(reassignActions)...)
	own := reassignActions[action]
	foreign := without(c.Given,
		append(splitList(own.required+","+own.optional), action, "bootstrap-server", "command-config")...)
	return cmp.Or(
		usageIf(c.Count(sortedKeys(reassignActions)...) != 1,
			"Command must include exactly one action: --generate, --execute, --verify, --cancel, --list"),
		usageIf(c.Count(bootstrapChoice...) == 2,
			"Please don't specify both --bootstrap-server and --bootstrap-controller"),
		usageIf(!c.Has(bootstrapChoice...), "Please specify either --bootstrap-server or --bootstrap-controller"),
		c.Require(splitList(own.required)...),
		usageIf(len(foreign) > 0, `Option "[%s]" can't be used with action "[%s]"`, cmp.Or(foreign...), action),
	)
}

// activeMoves are the reassignments that are in progress.
type activeMoves = map[admin.Partition]admin.Reassignment

// withPlan returns an action that gets the plan of --reassignment-json-file.
func withPlan(action func(*call, reassignmentPlan, activeMoves) error) func(*call) error {
	return func(c *call) error {
		plan, planErr := readPlan(c.Text("reassignment-json-file"))
		active, err := admin.Reassignments(c.admin.Context(), c.admin)
		if err := cmp.Or(planErr, err); err != nil {
			return err
		}
		return action(c, plan, active)
	}
}

func listReassignments(c *call) error {
	active, err := admin.Reassignments(c.admin.Context(), c.admin)
	if err != nil {
		return err
	}
	c.println(choose(len(active) == 0, "No partition reassignments found.", "Current partition reassignments:"))
	list := func(name string, ids []int32) string {
		return choose(len(ids) == 0, "", " "+name+": "+join(ids, ",")+".")
	}
	for _, p := range admin.Sorted(active) {
		c.println(p.String() + ":" + list("replicas", active[p].Replicas) + list("adding", active[p].AddingReplicas) +
			list("removing", active[p].RemovingReplicas))
	}
	return nil
}

func verifyPlan(c *call, plan reassignmentPlan, active activeMoves) error {
	current, err := c.admin.Partitions(plan.topics()...)
	if ignore(err, kerr.UnknownTopicOrPartition) != nil {
		return err
	}
	c.println("Status of partition reassignment:")
	for _, a := range plan {
		_, isActive := active[a.Partition]
		c.println(a.status(isActive, current[a.Partition].Replicas))
	}
	moves, err := locateReplicas(c, plan.dirMoves())
	if err != nil {
		return err
	}
	c.println(join(mapped(moves, dirMove.status), "\n"))
	if len(active) > 0 || slices.ContainsFunc(moves, dirMove.isPending) {
		return nil
	}
	return clearThrottles(c, plan)
}

func executePlan(c *call, plan reassignmentPlan, active activeMoves) error {
	if len(active) > 0 && !c.Has("additional") {
		c.println("Cannot execute because there is an existing partition assignment.  Use --additional to override " +
			"this and create a new partition assignment " +
			"in addition to the existing one. The --additional flag can also be used to change the throttle " +
			"by resubmitting the current reassignment.")
		return errReported
	}
	current, err := rollbackPlan(c, plan)
	if err != nil {
		return err
	}
	c.printf("Current partition replica assignment\n\n%s\n\nSave this to use as the --reassignment-json-file "+
		"option during rollback\n", current)
	if err := setThrottles(c, current, plan, active); err != nil {
		return err
	}
	if err := alterReassignments(c, plan, "Error reassigning partition(s):"); err != nil {
		return err
	}
	c.printf("Successfully started partition reassignment%s for %s\n", plural(plan), join(plan, ","))
	return startDirMoves(c, plan.dirMoves())
}

func cancelPlan(c *call, plan reassignmentPlan, active activeMoves) error {
	var cancelled reassignmentPlan
	for _, a := range plan {
		if _, ok := active[a.Partition]; ok {
			cancelled = append(cancelled, assignment{Partition: a.Partition})
		}
	}
	if cancelled == nil {
		c.println("None of the specified partition reassignments are active.")
	} else if err := alterReassignments(c, cancelled,
		"Error cancelling partition reassignment"+plural(cancelled)+" for:"); err != nil {
		return err
	} else {
		c.printf("Successfully cancelled partition reassignment%s for: %s\n", plural(cancelled), join(cancelled, ","))
	}
	if err := cancelDirMoves(c, plan.dirMoves()); err != nil {
		return err
	}
	return clearThrottles(c, plan)
}

// alterReassignments starts moves, or cancels those without replicas. It prints errors below a heading.
func alterReassignments(c *call, plan reassignmentPlan, heading string) error {
	replicas := map[admin.Partition][]int32{}
	for _, a := range plan {
		replicas[a.Partition] = a.Replicas
	}
	refused, err := admin.Reassign(c.admin.Context(), c.admin, replicas, !c.Has("disallow-replication-factor-change"))
	if len(refused) == 0 {
		return err
	}
	c.println(heading)
	for _, p := range admin.Sorted(refused) {
		c.printf("%s: %s\n", p, java.Message(refused[p]))
	}
	return errReported
}
