package tools

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

func deleteGroups(c *call) error {
	names, err := namedGroups(c, isConsumerGroup)
	if err != nil {
		return err
	}
	deleteEach(c, "consumer", names, func(name string) error { return deleteGroup(c, name) })
	return nil
}

func deleteGroup(c *call, name string) error {
	return c.admin.Do(&kmsg.DeleteGroupsRequest{Groups: []string{name}})
}

// deleteEach calls remove for groups of one kind, and prints the results.
func deleteEach(c *call, kind string, names []string, remove func(name string) error) {
	var deleted, failed []string
	for _, name := range names {
		if err := remove(name); err != nil {
			failed = append(failed, fmt.Sprintf("* Group '%s' could not be deleted due to: %v", name, err))
		} else {
			deleted = append(deleted, "'"+name+"'")
		}
	}
	if failed == nil {
		c.printf("Deletion of requested %s groups (%s) was successful.\n", kind, join(deleted, ", "))
		return
	}
	c.printf("\nError: Deletion of some %s groups failed:\n%s\n", kind, join(failed, "\n"))
	if deleted != nil {
		c.printf("\nThese %s groups were deleted successfully: %s\n", kind, join(deleted, ", "))
	}
}

func deleteOffsets(c *call) error {
	set, rows := kadm.TopicsSet{}, [][]string{}
	for _, spec := range distinct(c.All("topic")) {
		some, err := parseTopicArgs(c, spec)
		if isType[options.UsageError](err) {
			return err
		} else if err != nil {
			rows = append(rows, console.Row(spec, "-", deletionStatus(err)))
		}
		set.Merge(some)
	}
	results, err := client.Await(c.admin, func(ctx context.Context) (kadm.DeleteOffsetsResponses, error) {
		return c.admin.Kadm().DeleteOffsets(ctx, c.Text("group"), set)
	})
	set.Each(func(topic string, index int32) {
		rows = append(rows, console.Row(topic, index, deletionStatus(cmp.Or(err, results[topic][index]))))
	})
	slices.SortFunc(rows, func(a, b []string) int { return cmp.Compare(a[0]+a[1], b[0]+b[1]) })
	c.println(deletionSummary(c.Text("group"), err, results.Error()))
	c.println("\n" + formatColumns(rows, growing("TOPIC", 15), fixed("PARTITION", 10), fixed("STATUS", 15)))
	return nil
}

func deletionStatus(err error) string {
	return choose(err == nil, "Successful", fmt.Sprint("Error: ", java.Convert(err)))
}

func deletionSummary(group string, groupErr, partitionErr error) string {
	switch {
	case groupErr != nil:
		return "\nError: " + java.Message(groupErr)
	case partitionErr != nil:
		return "\nError: Encountered some partition-level error, see the follow-up details."
	}
	return "Request succeeded for deleting offsets from group " + group + "."
}

// parseTopicArgs returns the partitions in values of --topic.
func parseTopicArgs(c *call, specs ...string) (kadm.TopicsSet, error) {
	for _, spec := range specs {
		_, list, hasList := strings.Cut(spec, ":")
		if hasList && (list == "" || strings.Contains(list, ":")) {
			return nil, options.Usagef("Invalid topic arg '%s', expected topic name and partitions", spec)
		}
		for _, index := range splitList(list) {
			if _, err := strconv.Atoi(index); err != nil {
				return nil, options.Usagef("Invalid partition '%s' specified in topic arg '%s''", index, spec)
			}
		}
	}
	return admin.ParsePartitions(c.admin.Context(), c.admin.Kadm(), specs)
}
