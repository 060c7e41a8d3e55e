package recovery

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"odradek/node/meta"
	"odradek/node/tier/bucket"
)

// String returns what the plan uses, what may be missing, and what it will write.
func (p *Plan) String() string {
	var b strings.Builder
	p.describeCopies(&b)
	p.describePartitions(&b)
	p.describeStore(&b)
	if len(p.MissingBrokers) > 0 {
		fmt.Fprintf(&b, "Nothing is known of brokers %s. Records that only they have are deleted when they join.\n",
			list(p.MissingBrokers))
	}
	if len(p.MissingVoters) > 0 {
		fmt.Fprintf(&b, "Voters %s are lost. Changes of the metadata that only they had are missing.\n",
			list(p.MissingVoters))
	}
	fmt.Fprintf(&b, "This node becomes the only voter of generation %d, at epoch %d and offset %d.\n",
		p.Log.Identity.Generation, p.Log.Epoch, p.Log.Offset)
	return b.String()
}

func (p *Plan) describeCopies(b *strings.Builder) {
	if len(p.Copies) == 0 {
		fmt.Fprintf(b, "No metadata of cluster %s survive. Configs, ACLs, quotas and users are lost.\n", p.ClusterID)
		return
	}
	fmt.Fprintf(b, "Copies of the metadata of cluster %s:\n", p.ClusterID)
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  NODE\tDIRECTORY\tGENERATION\tEPOCH\tEND\tTOPICS\tUSED")
	var chosen *Copy
	for _, c := range p.Copies {
		used := "no"
		if c.IsChosen {
			used, chosen = "yes", c.Copy
		}
		node := fmt.Sprint(c.Node)
		if c.Node < 0 {
			node = "store"
		}
		fmt.Fprintf(table, "  %s\t%s\t%d\t%d\t%d\t%d\t%s\n",
			node, c.Copy.Path, c.Copy.History.Generation, c.Copy.Epoch, c.Copy.End, c.Topics, used)
	}
	_ = table.Flush() // a strings.Builder does not fail
	if slices.ContainsFunc(p.Copies, func(c CopySummary) bool { return c.Copy.Epoch > chosen.Epoch }) {
		b.WriteString("A copy with a higher epoch is not used: its controllers were emptied or restored, " +
			"or --metadata-of excludes it.\n")
	}
	if chosen.Damage != "" {
		fmt.Fprintf(b, "The copy is damaged, and is used up to its offset %d: %s.\n", chosen.End, chosen.Damage)
	}
	if p.ReplayedEnd > chosen.End {
		fmt.Fprintf(b, "The copy is stale: the changes at offsets %d to %d are missing.\n", chosen.End, p.ReplayedEnd-1)
	}
}

func (p *Plan) describePartitions(b *strings.Builder) {
	if len(p.Partitions) == 0 {
		b.WriteString("The copy has NO TOPICS. If other nodes survive, do not go on: pass their files with --from.\n")
	}
	inSync, _ := p.partitionsWith(InSync)
	fmt.Fprintf(b, "%d of %d partitions have a replica that was in sync, according to this copy.\n",
		inSync, len(p.Partitions))
	if n, names := p.partitionsWith(MayLackRecords); n > 0 {
		fmt.Fprintf(b, "These continue with their most complete replica, which may lack records:%s\n", names)
	}
	if n, names := p.partitionsWith(Offline); n > 0 {
		fmt.Fprintf(b, "These have no intact replica on the given nodes, and stay offline:%s\n", names)
	}
	for _, x := range p.Partitions {
		if x.MissedStart > 0 {
			fmt.Fprintf(b, "Deleted records of %s-%d may come back: those before offset %d.\n",
				x.Topic, x.Index, x.MissedStart)
		}
	}
	if len(p.AdoptedTopics) > 0 {
		fmt.Fprintf(b, "These topics are made of their directories, without their configs: %s.\n",
			strings.Join(p.AdoptedTopics, ", "))
	}
	if len(p.UnknownTopics) > 0 {
		fmt.Fprintf(b, "These topics were deleted, or are newer than the copy: %s.\n"+
			"Their directories are kept and not served; --adopt-topics serves those whose name is free.\n",
			strings.Join(p.UnknownTopics, ", "))
	}
}

// describeStore says what is restored from the object store, and what becomes of that.
func (p *Plan) describeStore(b *strings.Builder) {
	if p.Head == nil {
		return
	}
	b.WriteString(p.Head.Warning())
	if n, _ := p.partitionsWith(Restored); n > 0 {
		fmt.Fprintf(b, "%d partitions are restored from the store, as of %s; empty internal ones are not listed:\n",
			n, bucket.FormatTime(p.AsOf))
		p.describeRestored(b)
		b.WriteString(p.describeMissing())
		b.WriteString("Later records are lost, and new ones get their offsets. Group offsets beyond END are lowered.\n")
	} else if n, _ := p.partitionsWith(Offline); n > 0 {
		b.WriteString("To continue them with what the object store has, add --from with its URL.\n")
	}
	if p.IsTrial {
		b.WriteString("This is a trial: the new cluster only reads the store.\n")
	} else {
		b.WriteString("The new cluster takes over the store. The old one can no longer upload or delete.\n")
	}
}

// describeRestored prints a line for each restored partition. Those of internal topics are left out if they are empty.
func (p *Plan) describeRestored(b *strings.Builder) {
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  TOPIC\tPARTITION\tSTART\tEND\tLATEST-RECORD")
	for _, x := range p.Partitions {
		latest := "none"
		if x.Remote.HasRecords() && x.Remote.List.MaxTimestamp < 0 {
			latest = "unknown"
		} else if x.Remote.HasRecords() {
			latest = formatTime(x.Remote.List.MaxTimestamp)
		}
		if x.Outcome == Restored && (x.Remote.HasRecords() || !meta.HasCoordinators(x.Topic)) {
			fmt.Fprintf(table, "  %s\t%d\t%d\t%d\t%s\n", x.Topic, x.Index, x.Remote.Start, x.Remote.End(), latest)
		}
	}
	_ = table.Flush() // a strings.Builder does not fail
}

// describeMissing returns lines about the records of restored partitions that the store lacks, or "".
func (p *Plan) describeMissing() string {
	var b strings.Builder
	for _, x := range p.Partitions {
		for _, d := range x.Missing {
			fmt.Fprintf(&b, "  %s-%d: offsets %d to %d (%s)\n", x.Topic, x.Index, d.From, d.To-1, d.Cause)
		}
	}
	if b.Len() == 0 {
		return ""
	}
	return "These records are MISSING in the store:\n" + b.String()
}

func formatTime(ms int64) string {
	if ms < 0 {
		return "unknown"
	}
	return time.UnixMilli(ms).UTC().Format(time.RFC3339)
}

// partitionsWith counts the partitions with an outcome, and lists them, with a new line for each topic.
func (p *Plan) partitionsWith(outcome Outcome) (n int, names string) {
	var b strings.Builder
	topic := ""
	for _, x := range p.Partitions {
		if x.Outcome != outcome {
			continue
		}
		if x.Topic != topic {
			fmt.Fprintf(&b, "\n  %s:", x.Topic)
		}
		fmt.Fprintf(&b, " %d", x.Index)
		n, topic = n+1, x.Topic
	}
	return n, b.String()
}

// NextSteps returns what the operator has to do after Apply.
func (p *Plan) NextSteps() string {
	var b strings.Builder
	b.WriteString("Run on every other node, unless its directories are empty:\n")
	b.WriteString("  odradek cluster recover --config FILE --join\nThen start all nodes.")
	if len(p.OldVoters) > 0 {
		b.WriteString(" Give the other controllers their votes back:")
	}
	for _, v := range p.OldVoters {
		fmt.Fprintf(&b, "\n  odradek cluster add-voter %d", v.ID)
		for _, e := range v.Endpoints {
			fmt.Fprintf(&b, " --listener %s://%s", e.Name, address(e))
		}
	}
	return b.String() + "\n"
}

func list(ids []int32) string {
	texts := make([]string, len(ids))
	for i, id := range ids {
		texts[i] = strconv.Itoa(int(id))
	}
	return strings.Join(texts, ", ")
}
