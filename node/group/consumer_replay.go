package group

// replayConsumer applies one record of a consumer group. Tombstones of unknown groups and
// members are ignored.
func (c *Coordinator) replayConsumer(kind int16, r Record) error {
	id, name, err := parseConsumerKey(r.Key)
	if err != nil {
		return err
	}
	if r.Value == nil {
		if g, ok := c.groups[id].(*consumerGroup); ok {
			g.replayTombstone(kind, name)
		}
		return nil
	}
	set, err := parseConsumerValue(kind, name, r.Value)
	if err != nil {
		return err
	}
	set(c.findOrCreateConsumerGroup(id))
	return nil
}

// findOrCreateConsumerGroup returns the group of a record. It replaces a classic group of
// that name: one that only had offsets, or that was upgraded.
func (c *Coordinator) findOrCreateConsumerGroup(id string) *consumerGroup {
	if g, ok := c.groups[id].(*consumerGroup); ok {
		return g
	}
	if old := c.groups[id]; old != nil {
		old.cancelTimers()
	}
	g := newConsumerGroup(c, id)
	c.groups[id] = g
	return g
}

// parseConsumerValue parses a value and returns a function that applies it to the group.
func parseConsumerValue(kind int16, name string, value []byte) (set func(g *consumerGroup), err error) {
	switch kind {
	case keyConsumerMetadata:
		v, err := parseGroupMetadata(value)
		return func(g *consumerGroup) { g.metadata = v }, err
	case keyMemberMetadata:
		v, err := parseMemberMetadata(value)
		return func(g *consumerGroup) { g.updateMember(name, func(m *consumerMember) { m.metadata = v }) }, err
	case keyTargetMetadata:
		v, err := parseTargetMetadata(value)
		return func(g *consumerGroup) { g.setTarget(v) }, err
	case keyTargetAssignment:
		v, err := parseTargetAssignment(value)
		return func(g *consumerGroup) { g.targetAssignments[name] = v }, err
	case keyCurrentAssignment:
		v, err := parseCurrentAssignment(value)
		return func(g *consumerGroup) { g.updateMember(name, func(m *consumerMember) { m.current = v }) }, err
	case keyResolvedRegex:
		v, err := parseResolvedRegex(value)
		return func(g *consumerGroup) {
			g.subscriptions.resolve(name, v)
			g.lookup.lastAt = v.resolvedAt
		}, err
	}
	return func(g *consumerGroup) { g.hasPartitionMetadataRecord = true }, nil
}

// setTarget sets the target epoch. Members that were removed earlier can never have had it.
func (g *consumerGroup) setTarget(target targetMetadata) {
	g.target, g.hasLoadedTarget = target, !g.c.isLoaded
	clear(g.removedSinceTarget)
}

// mayHaveHadTarget reports whether a member that is not in the group may have had the target epoch.
func (g *consumerGroup) mayHaveHadTarget(id string) bool {
	return g.removedSinceTarget[id] || g.hasLoadedTarget
}

// updateMember replaces a member with a changed copy. An unknown member is created first.
func (g *consumerGroup) updateMember(id string, update func(m *consumerMember)) {
	m := newConsumerMember(id)
	if old := g.members[id]; old != nil {
		*m = *old
	}
	update(m)
	g.putMember(m)
}

// replayTombstone applies a tombstone. name is the member id or regular expression in the
// key, if any.
func (g *consumerGroup) replayTombstone(kind int16, name string) {
	switch kind {
	case keyConsumerMetadata:
		g.cancelTimers()
		delete(g.c.groups, g.id)
	case keyConsumerPartitionMetadata:
		g.hasPartitionMetadataRecord = false
	case keyMemberMetadata:
		if m := g.members[name]; m != nil {
			g.dropMember(m)
			g.removedSinceTarget[name] = true
		}
	case keyTargetMetadata:
		g.target = targetMetadata{}
	case keyTargetAssignment:
		delete(g.targetAssignments, name)
	case keyCurrentAssignment:
		if g.members[name] != nil {
			g.updateMember(name, func(m *consumerMember) {
				m.current = currentAssignment{epoch: leaveEpoch, previousEpoch: noPreviousEpoch}
			})
		}
	case keyResolvedRegex:
		g.subscriptions.unresolve(name)
		if len(g.subscriptions.resolved) == 0 {
			g.lookup.lastAt = 0
		}
	}
}

// tombstones returns the tombstones of all the group's records, those of the members first.
func (g *consumerGroup) tombstones() (all []Record) {
	for _, id := range g.memberIDs() {
		all = append(all, memberTombstones(g.id, id)...)
	}
	for _, regex := range g.subscriptions.resolvedRegexes() {
		all = append(all, consumerTombstone(keyResolvedRegex, g.id, regex))
	}
	return append(all, consumerTombstone(keyTargetMetadata, g.id),
		consumerTombstone(keyConsumerPartitionMetadata, g.id), consumerTombstone(keyConsumerMetadata, g.id))
}

// memberTombstones returns the tombstones of a member's records.
func memberTombstones(group, id string) []Record {
	return []Record{consumerTombstone(keyCurrentAssignment, group, id),
		consumerTombstone(keyTargetAssignment, group, id), consumerTombstone(keyMemberMetadata, group, id)}
}
