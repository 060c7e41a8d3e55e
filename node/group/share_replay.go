package group

// replay applies one record of a share group. Tombstones of unknown groups and members are ignored. In a
// compacted log any record may be the first of its group.
func (s *shareGroups) replay(kind int16, r Record) error {
	id, member, err := parseConsumerKey(r.Key)
	if err != nil {
		return err
	}
	g, exists := s.c.groups[id].(*shareGroup)
	if r.Value == nil {
		if exists {
			g.replayTombstone(kind, member)
		}
		return nil
	}
	set, err := parseShareValue(kind, member, r.Value)
	if err != nil {
		return err
	}
	if !exists {
		g = newShareGroup(s.c, id)
		s.c.groups[id] = g
	}
	set(g)
	return nil
}

// parseShareValue parses a value and returns a function that applies it to the group.
func parseShareValue(kind int16, member string, value []byte) (set func(g *shareGroup), err error) {
	switch kind {
	case keyShareMetadata:
		v, err := parseShareMetadata(value)
		return func(g *shareGroup) { g.metadata = v }, err
	case keyShareMemberMetadata:
		v, err := parseShareMemberMetadata(value)
		return func(g *shareGroup) {
			m := g.ensureMember(member)
			g.subscriptions.countMember(&consumerMember{metadata: v}, 1)
			g.subscriptions.countMember(m, -1)
			m.metadata = v
		}, err
	case keyShareTargetMetadata:
		v, err := parseTargetMetadata(value)
		return func(g *shareGroup) { g.target = v }, err
	case keyShareTargetAssignment:
		v, err := parseTargetAssignment(value)
		return func(g *shareGroup) { g.targetAssignments[member] = v }, err
	case keyShareCurrentAssignment:
		v, err := parseShareCurrentAssignment(value)
		return func(g *shareGroup) { g.ensureMember(member).current = v }, err
	}
	v, err := parseStateTopics(value)
	return func(g *shareGroup) { g.setTopics(v) }, err
}

// ensureMember returns a member, which it adds if it is unknown.
func (g *shareGroup) ensureMember(id string) *consumerMember {
	if g.members[id] == nil {
		g.members[id] = &consumerMember{id: id}
	}
	return g.members[id]
}

// replayTombstone applies a tombstone. member is the id in its key, if any.
func (g *shareGroup) replayTombstone(kind int16, member string) {
	switch m := g.members[member]; {
	case kind == keyShareMetadata:
		g.cancelTimers()
		g.setTopics(stateTopics{})
		g.c.shares.deletedEpoch = max(g.c.shares.deletedEpoch, g.metadata.epoch)
		delete(g.c.groups, g.id)
	case kind == keyShareTargetMetadata:
		g.target = targetMetadata{epoch: initialGroupEpoch}
	case kind == keyShareTargetAssignment:
		delete(g.targetAssignments, member)
	case kind == keyShareStatePartitions:
		g.setTopics(stateTopics{})
	case kind == keyShareCurrentAssignment && m != nil:
		m.current = currentAssignment{}
	case kind == keyShareMemberMetadata && m != nil:
		g.subscriptions.countMember(m, -1)
		delete(g.members, member)
	}
}

// tombstones returns those of a group without members, in the order that Kafka requires.
func (g *shareGroup) tombstones() []Record {
	return []Record{consumerTombstone(keyShareTargetMetadata, g.id),
		consumerTombstone(keyShareStatePartitions, g.id), consumerTombstone(keyShareMetadata, g.id)}
}
