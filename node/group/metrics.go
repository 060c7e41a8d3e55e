package group

import "iter"

// Summary is what the metrics show of a group.
type Summary struct {
	ID      string
	Members int
	Offsets int // number of committed ones, or of the initialized partitions of a share group

	IsShareGroup bool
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
			if g := c.groups[id]; g != nil && !yield(c.summary(id, g)) {
				return
			}
		}
	}
}

func (c *Coordinator) summary(id string, g group) Summary {
	s := Summary{ID: id, Members: g.memberCount(), Offsets: c.offsets.countOf(id)}
	if g, ok := g.(*shareGroup); ok {
		s.IsShareGroup = true
		for _, t := range g.topics.sorted() {
			s.Offsets += len(t.initialized)
		}
	}
	return s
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
