package core

import "slices"

// planOrder decides which stages process in the order of positions, and what they wait for.
func (p *Plan) planOrder() {
	for _, stage := range p.Stages {
		for _, timer := range p.Timers {
			if slices.Contains(stage.Stores, timer.Store) {
				stage.Timers = append(stage.Timers, timer)
			}
		}
		merges := len(stage.Sources) > 1 || stage.Sources[0].IsInternal()
		stage.IsOrdered = slices.ContainsFunc(stage.Stores, func(s *StoreSpec) bool { return merges || s.UsesTime })
	}
	for range p.Stages { // each round covers a further repartitioning of the longest chain
		for _, s := range p.Sources {
			p.orderSenders(s)
		}
	}
}

// orderSenders lists the tasks that the readers of a repartition topic wait for. A topic that leads
// back to a stage that feeds it has none: each record would have to wait for the results of the last.
func (p *Plan) orderSenders(s *Source) {
	stage := p.StageOf(s)
	if !s.IsInternal() || !stage.IsOrdered || p.IsFeedback(s) {
		return
	}
	var senders []TaskID
	for _, upstream := range s.Upstream {
		from := p.StageOf(upstream)
		from.IsOrdered, stage.depth = true, max(stage.depth, from.depth+1)
		if !slices.Contains(senders, from.FirstTask) {
			senders = append(senders, from.tasks()...)
		}
	}
	p.Senders[s] = senders
}

func (s *Stage) tasks() (ids []TaskID) {
	for i := range s.Partitions {
		ids = append(ids, s.FirstTask+TaskID(i))
	}
	return ids
}

// relatedTasks returns the tasks of the ordered stages, in groups that repartition topics connect.
func (p *Plan) relatedTasks() (groups [][]TaskID) {
	var seen []*Source
	for _, first := range p.Sources {
		if slices.Contains(seen, first) {
			continue
		}
		related := p.closure([]*Source{first}, func(a, b *Source) bool {
			return p.areLinked(a, b) || a.feeds(b) || b.feeds(a)
		})
		seen = append(seen, related...)
		var group []TaskID
		for _, stage := range p.Stages {
			if stage.IsOrdered && slices.Contains(related, stage.Sources[0]) {
				group = append(group, stage.tasks()...)
			}
		}
		if group != nil {
			groups = append(groups, group)
		}
	}
	return groups
}

// ranks returns the order of sources among records with the same time: tables before the streams that
// are joined with them, and otherwise that of the declarations.
func (t *Topology) ranks() map[*Source]int32 {
	levels := map[*Source]int{}
	for range t.Sources {
		for _, pair := range t.tiePairs {
			levels[pair[0]] = min(levels[pair[0]], levels[pair[1]]-1)
		}
	}
	sorted := slices.Clone(t.Sources)
	slices.SortStableFunc(sorted, func(a, b *Source) int { return levels[a] - levels[b] })
	ranks := map[*Source]int32{}
	for i, s := range sorted {
		ranks[s] = int32(i + 1)
	}
	return ranks
}

// PreferTable lets the records that update a table precede those of a stream that have the same time.
func (t *Topology) PreferTable(table, stream []*Source) {
	first := inputTopics(table)
	for _, later := range inputTopics(stream) {
		for _, earlier := range first {
			if !slices.Contains(first, later) {
				t.tiePairs = append(t.tiePairs, [2]*Source{earlier, later})
			}
		}
	}
}

func inputTopics(sources []*Source) (inputs []*Source) {
	for _, s := range sources {
		if s.IsInternal() {
			inputs = append(inputs, inputTopics(s.Upstream)...)
		} else {
			inputs = append(inputs, s)
		}
	}
	return inputs
}

func (s *Source) feeds(other *Source) bool { return slices.Contains(other.Upstream, s) }

func (t *Topology) areLinked(a, b *Source) bool {
	return slices.ContainsFunc(t.Links, func(l Link) bool {
		return slices.Contains(l.Sources, a) && slices.Contains(l.Sources, b)
	})
}

// closure returns the given sources, and all that can be reached from them.
func (t *Topology) closure(start []*Source, leadsTo func(a, b *Source) bool) []*Source {
	reached := slices.Clone(start)
	for i := 0; i < len(reached); i++ {
		for _, s := range t.Sources {
			if !slices.Contains(reached, s) && leadsTo(reached[i], s) {
				reached = append(reached, s)
			}
		}
	}
	return reached
}

// SameStage returns the sources that are linked with the given ones so far.
func (t *Topology) SameStage(sources []*Source) []*Source { return t.closure(sources, t.areLinked) }

// Feeds reports whether the stage of one source of from is, or leads to, that of one of to.
func (t *Topology) Feeds(from, to []*Source) bool {
	reached := t.closure(from, func(a, b *Source) bool { return t.areLinked(a, b) || a.feeds(b) })
	return slices.ContainsFunc(to, func(s *Source) bool { return slices.Contains(reached, s) })
}

// IsFeedback reports whether the stage that reads a repartition topic also feeds it.
func (t *Topology) IsFeedback(s *Source) bool { return t.Feeds([]*Source{s}, s.Upstream) }

// WouldFeedBack reports whether a Link of the sources would make a stage feed itself.
func (t *Topology) WouldFeedBack(sources []*Source) bool {
	for i := range sources {
		stage := t.SameStage(sources[i : i+1])
		others := slices.DeleteFunc(slices.Clone(sources), func(s *Source) bool { return slices.Contains(stage, s) })
		if t.Feeds(stage, others) {
			return true
		}
	}
	return false
}

// ProgressPartition returns the partition in which tasks publish their progress.
func (t *Topology) ProgressPartition() Partition { return Partition{Topic: t.Name + "-progress"} }
