package report

import (
	"fmt"
	"slices"
	"strings"

	"odradek/checker"
	"odradek/faults"
)

// annotatedFaults returns the faults that a history has as annotations, which must be sorted by time. An annotation
// Heal ends the faults before it.
func annotatedFaults(annotations []checker.Annotation) (all []Fault) {
	healed := 0 // the faults below this index have ended
	for _, m := range annotations {
		if isFault(m) {
			all = append(all, faultOf(m))
		}
		for ; m.Kind == checker.Heal && healed < len(all); healed++ {
			all[healed].To = min(all[healed].To, m.At)
		}
	}
	return all
}

func isFault(m checker.Annotation) bool {
	return m.Kind == checker.Fault || m.Kind == checker.Crash || m.Kind == checker.PowerCut
}

// faultOf returns the fault of an annotation. Only a text in the form of package faults gives it nodes and a duration.
func faultOf(m checker.Annotation) Fault {
	f, err := faults.ParseFault(m.Text)
	if err != nil {
		name := m.Text
		if m.Kind != checker.Fault || name == "" {
			name = strings.TrimSpace(string(m.Kind) + " " + name)
		}
		return Fault{From: m.At, To: m.At, Name: name, Text: name}
	}
	out := Fault{From: m.At, To: m.At, Name: f.Kind.String(), Text: m.Text + "\n" + planNote}
	if f.Kind.HasEnd() {
		out.To += int64(f.Until - f.At)
	}
	if slices.Contains(restartingKinds, f.Kind) {
		out.To += int64(f.Delay)
	}
	switch {
	case f.Kind == faults.Reset: // the number of a connection does not say to which node it leads
	case f.Kind == faults.Partition:
		var groups []string
		for group := range strings.SplitSeq(string(f.Groups), "|") {
			groups = append(groups, nodesText(nodeIDs(faults.Groups(group).Sides()...), ","))
		}
		out.Nodes = nodeIDs(f.Groups.Sides()...)
		out.Name += " " + strings.Join(groups, " | ")
	case f.Kind.OnLink():
		out.Nodes = nodeIDs(f.On, f.To)
		out.Name += " " + nodesText(out.Nodes, "→")
	default:
		out.Nodes = nodeIDs(f.On)
	}
	return out
}

// planNote follows the text of a fault of package faults.
const planNote = "(This is the form of a plan, which counts the nodes from 0.)"

// restartingKinds are the faults whose Delay is the time until the node starts again.
var restartingKinds = []faults.Kind{
	faults.PowerCut, faults.Crash, faults.Stop, faults.Wipe, faults.WipeLogs, faults.CrashDamage, faults.StopDamage,
}

// NodeID returns the node.id of the node with an index in a plan of faults, or Clients for faults.Clients.
func NodeID(index int) int32 {
	if index == faults.Clients {
		return Clients
	}
	return int32(index) + 1
}

func nodeIDs(indexes ...int) (ids []int32) {
	for _, index := range indexes {
		ids = append(ids, NodeID(index))
	}
	return ids
}

func nodesText(ids []int32, separator string) string {
	var texts []string
	for _, id := range ids {
		if id == Clients {
			texts = append(texts, "clients")
		} else {
			texts = append(texts, fmt.Sprint(id))
		}
	}
	return strings.Join(texts, separator)
}
