package faults

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Clients stands for all clients together where a link or group names a node.
const Clients = -1

// clients is the text form of Clients.
const clients = "clients"

// Groups divides nodes and clients into groups that cannot reach each other, for example
// "0,1|2,clients". A side that is in no group can reach all others.
type Groups string

// Separate reports whether a and b are in different groups.
func (g Groups) Separate(a, b int) bool {
	in, other := g.indexOf(a), g.indexOf(b)
	return in >= 0 && other >= 0 && in != other
}

// Sides returns the indexes of the nodes in all groups, and Clients if they are in one.
func (g Groups) Sides() (sides []int) {
	var w lineParser
	for name := range strings.FieldsFuncSeq(string(g), func(r rune) bool { return r == ',' || r == '|' }) {
		sides = append(sides, w.side(name))
	}
	return sides
}

// indexOf returns the number of the group that contains a; -1 if none does.
func (g Groups) indexOf(a int) int {
	return slices.IndexFunc(strings.Split(string(g), "|"), func(group string) bool {
		return slices.Contains(strings.Split(group, ","), sideName(a))
	})
}

// GroupsOf returns the text form of groups. A member is a node index, or Clients.
func GroupsOf(groups [][]int) Groups {
	var texts []string
	for _, group := range groups {
		var names []string
		for _, a := range group {
			names = append(names, sideName(a))
		}
		texts = append(texts, strings.Join(names, ","))
	}
	return Groups(strings.Join(texts, "|"))
}

// sideName returns the text form of a side: a node index or "clients".
func sideName(a int) string {
	if a == Clients {
		return clients
	}
	return strconv.Itoa(a)
}

// side parses a side: a node index or "clients".
func (w *lineParser) side(text string) int {
	if text == clients {
		return Clients
	}
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		w.fail("%w", err)
	}
	return int(n)
}

// link parses a link such as 0>2.
func (w *lineParser) link(f *Fault) {
	from, to, both := strings.Cut(w.next(), ">")
	if !both {
		w.fail("%q: expected a link such as 0>2", from)
	}
	f.On, f.To = w.side(from), w.side(to)
}

// groups parses groups such as 0,1|2.
func (w *lineParser) groups() Groups {
	var groups [][]int
	var all []int
	for group := range strings.SplitSeq(w.next(), "|") {
		var members []int
		for name := range strings.SplitSeq(group, ",") {
			members = append(members, w.side(name))
		}
		groups, all = append(groups, members), append(all, members...)
	}
	slices.Sort(all)
	if w.err == nil && (len(groups) < 2 || len(slices.Compact(all)) < count(groups)) {
		w.err = fmt.Errorf("%q: expected at least two groups, such as 0,1|2, with each node in one of them",
			GroupsOf(groups))
	}
	return GroupsOf(groups)
}

// count returns the number of members in all groups.
func count(groups [][]int) (n int) {
	for _, group := range groups {
		n += len(group)
	}
	return n
}
