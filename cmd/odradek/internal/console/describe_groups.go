package console

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"odradek/admin"
)

// noValue stands for a missing value in tables.
const noValue = "-"

// PrintPositions prints the offsets and lag of a group.
func PrintPositions(w io.Writer, g *admin.Group, all []admin.Position) error {
	var rows [][]string
	for i := range all {
		p := &all[i]
		row := []string{
			g.Name, p.Topic, strconv.Itoa(int(p.Partition)), FormatNumber(p.Committed), FormatNumber(p.LogEnd),
			FormatNumber(p.Lag()),
		}
		if p.Owner == nil {
			row = append(row, noValue, noValue, noValue)
		} else {
			row = append(row, p.Owner.ID, p.Owner.Host, p.Owner.Client)
		}
		rows = append(rows, row)
	}
	return PrintTable(w, []string{
		"GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID",
	}, rows)
}

// PrintShareOffsets prints the start offsets and lag of a share group. It returns the errors of partitions.
func PrintShareOffsets(w io.Writer, g *admin.Group, all []kadm.ShareOffset) (failed error) {
	var rows [][]string
	for _, o := range all {
		members := 0
		for _, m := range g.Members {
			if m.Assigned.Lookup(o.Topic, o.Partition) {
				members++
			}
		}
		rows = append(
			rows,
			Row(g.Name, o.Topic, o.Partition, FormatNumber(o.StartOffset), FormatNumber(o.Lag), members),
		)
		if o.Err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s-%d: %w", o.Topic, o.Partition, o.Err))
		}
	}
	head := []string{"GROUP", "TOPIC", "PARTITION", "START-OFFSET", "LAG", "#MEMBERS"}
	return errors.Join(PrintTable(w, head, rows), failed)
}

// PrintMembers prints the members of a group; with verbose, also their epochs and partitions.
func PrintMembers(w io.Writer, g *admin.Group, verbose bool) error {
	head := []string{"GROUP", "CONSUMER-ID", "GROUP-INSTANCE-ID", "HOST", "CLIENT-ID", "#PARTITIONS"}
	if verbose {
		head = append(head, "CURRENT-EPOCH", "CURRENT-ASSIGNMENT", "TARGET-EPOCH", "TARGET-ASSIGNMENT")
	}
	var rows [][]string
	for i := range g.Members {
		m := &g.Members[i]
		row := []string{
			g.Name, m.ID, valueOrDash(m.Instance), m.Host, m.Client, strconv.Itoa(CountPartitions(m.Assigned)),
		}
		if verbose {
			row = append(row, FormatNumber(int64(m.Epoch)), FormatPartitions(m.Assigned),
				FormatNumber(int64(g.TargetEpoch)), FormatPartitions(m.Target))
		}
		rows = append(rows, row)
	}
	return PrintTable(w, head, rows)
}

// PrintGroupState prints the state of a group.
func PrintGroupState(w io.Writer, g *admin.Group) error {
	c := g.Coordinator
	return PrintTable(w, []string{
		"GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "GROUP-EPOCH",
		"TARGET-ASSIGNMENT-EPOCH", "#MEMBERS",
	},
		[][]string{{g.Name, fmt.Sprintf("%s:%d (%d)", c.Host, c.Port, c.NodeID), valueOrDash(g.Strategy), g.State,
			FormatNumber(int64(g.Epoch)), FormatNumber(int64(g.TargetEpoch)), strconv.Itoa(len(g.Members))}})
}

// FormatNumber returns a dash for negative numbers.
func FormatNumber(n int64) string {
	if n < 0 {
		return noValue
	}
	return strconv.FormatInt(n, 10)
}

func valueOrDash(s string) string {
	if s == "" {
		return noValue
	}
	return s
}

// CountPartitions returns the number of partitions in a set.
func CountPartitions(s kadm.TopicsSet) (n int) {
	s.Each(func(string, int32) { n++ })
	return n
}

// FormatPartitions formats partitions like Kafka: topic:0,1;other:2.
func FormatPartitions(s kadm.TopicsSet) string {
	var all []string
	for _, t := range s.Sorted() {
		var ids []string
		for _, p := range slices.Sorted(slices.Values(t.Partitions)) {
			ids = append(ids, strconv.Itoa(int(p)))
		}
		all = append(all, t.Topic+":"+strings.Join(ids, ","))
	}
	return valueOrDash(strings.Join(all, ";"))
}
