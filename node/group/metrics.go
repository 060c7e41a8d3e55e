package group

import "iter"

// Summary is what the metrics show of a group.
type Summary struct {
	ID      string
	Members int
	Offsets int // number of committed ones
}

// Offset is a committed offset.
type Offset struct {
	Group, Topic string
	Partition    int32
	Offset       int64
}

// Summaries iterates over the groups by id. The coordinator may take steps between two of them.
func (c *Coordinator) Summaries() iter.Seq[Summary] {
	return func(yield func(Summary) bool) {
		for _, id := range c.groupIDs() {
			if g := c.groups[id]; g != nil && !yield(Summary{id, g.memberCount(), c.offsets.countOf(id)}) {
				return
			}
		}
	}
}

// Offsets returns the first committed offsets of a group, at most limit, by topic and partition.
func (c *Coordinator) Offsets(group string, limit int) (first []Offset) {
	for p, o := range c.offsets.all(group) {
		if len(first) >= limit {
			break
		}
		first = append(first, Offset{group, p.topic, p.partition, o.offset})
	}
	return first
}
