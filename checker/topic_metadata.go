package checker

import "slices"

// checkTopics compares Metadata responses with the creations and deletions of topics that were
// acknowledged.
func (c *checkRun) checkTopics() {
	byTopic := map[string]*topicHistory{}
	var all []*topicHistory
	for i := range c.history.rows {
		r := c.row(ID(i))
		if r.kind != CreateTopicOp && r.kind != DeleteTopicOp && r.kind != MetadataOp {
			continue
		}
		name := c.history.tps.values[r.tp].Topic
		t := byTopic[name]
		if t == nil {
			t = &topicHistory{checkRun: c, name: name, lastChange: -1, lastReturn: -1 << 63}
			byTopic[name] = t
			all = append(all, t)
		}
		t.add(ID(i), r)
	}
	for _, t := range all {
		t.check()
	}
}

// topicHistory holds the changes and the lookups of one topic.
type topicHistory struct {
	*checkRun
	name             string
	changes, lookups []ID
	lastChange       ID    // the change that returned last
	lastReturn       int64 // when it returned; never: its outcome is unknown
	isCertain        bool  // it overlaps no other change
}

func (t *topicHistory) add(id ID, r *row) {
	switch {
	case r.kind != MetadataOp && r.outcome != Fail:
		t.changes = append(t.changes, id)
	case r.kind == MetadataOp && r.outcome == OK:
		t.lookups = append(t.lookups, id)
	}
}

// check replays the changes in order of time and compares each lookup with the state before it.
func (t *topicHistory) check() {
	slices.SortStableFunc(t.changes, func(a, b ID) int { return compare(t.row(a).invoke, t.row(b).invoke) })
	slices.SortStableFunc(t.lookups, func(a, b ID) int { return compare(t.row(a).ret, t.row(b).ret) })
	left := t.changes
	for _, id := range t.lookups {
		r := t.row(id)
		for len(left) > 0 && t.row(left[0]).invoke <= r.ret {
			t.applyChange(left[0])
			left = left[1:]
		}
		if t.isCertain && t.lastReturn != never && r.invoke-t.opts.MetadataLag > t.lastReturn {
			t.checkLookup(id, r)
		}
	}
}

func (t *topicHistory) applyChange(id ID) {
	r := t.row(id)
	ret := never
	if r.outcome == OK {
		ret = r.ret
	}
	t.isCertain = r.invoke > t.lastReturn
	if ret >= t.lastReturn {
		t.lastChange, t.lastReturn = id, ret
	}
}

// checkLookup compares a lookup with the last change of the topic.
func (t *topicHistory) checkLookup(id ID, r *row) {
	name := ""
	switch kind := t.row(t.lastChange).kind; {
	case kind == CreateTopicOp && !r.has(Exists):
		name = "acknowledged-topic-missing"
	case kind == DeleteTopicOp && r.has(Exists):
		name = "deleted-topic-returned"
	default:
		return
	}
	t.result.Add(Anomaly{
		Name:   name,
		TP:     TP{t.name, -1},
		Ops:    []ID{t.lastChange, id},
		Detail: "looked up after the change was acknowledged",
	})
}
