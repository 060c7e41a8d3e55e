package core

import "slices"

// A table that lacks the past of its topic is filled: the task reads the partition again from its start,
// and passes the records before the committed offset only to that table. They have their usual positions,
// so a join waits for the rows of its time, as it does in a new application.
//
// Until the fill is complete, the committed offset and its version stay as they were, and the metadata
// has the progress. So any other version can take over without repeating output.

// fill is the repeated reading of an input.
type fill struct {
	end       int64  // the committed offset
	version   string // that has processed the records before end
	stores    []string
	operators []*Operator // lead to the stores
	// goesFirst puts the records before all others. A join of tables needs that: the fill has no results, so
	// an update of the other table must find the latest row.
	goesFirst bool
}

// newFill returns the fill that an input needs, or nil.
func (p *Plan) newFill(source *Source, end int64, version string) *fill {
	if end == 0 || version == p.Version.ID {
		return nil
	}
	readers := p.Earlier // any of them, if a tool has set the offset
	if v := p.Earlier.withID(version); v != nil {
		readers = Versions{v}
	} else if p.Earlier.InheritOffsets() {
		readers = Versions{{}} // a program without these tables
	}
	f := &fill{end: end, version: version}
	for _, store := range p.Stores {
		path := p.graph.fillPath(store)
		isIncomplete := slices.ContainsFunc(readers, func(v *Version) bool { return !v.hasSame(store, p.Version) })
		if isIncomplete && path != nil && p.graph.sourceOf[path[len(path)-1]] == source {
			f.stores, f.operators = append(f.stores, store.Schema.Name), append(f.operators, path...)
			f.goesFirst = f.goesFirst || p.graph.updatesJoin(path[0])
		}
	}
	if f.stores == nil {
		return nil
	}
	return f
}

// takeOver continues an input at a commit of any version, and returns the position of the task in it.
func (t *Task) takeOver(in *input, c Commit) Position {
	plan, m := t.worker.Plan, parseMetadata(c.Metadata)
	if c.Offset > 0 && m.version != plan.Version.ID {
		t.hasWorked = true // the next commit records this version, and so the changes that were accepted
	}
	f := plan.newFill(in.source, c.Offset, m.version)
	if f != nil && m.filler == plan.Version.ID {
		c.Offset = m.filled
	} else if f != nil {
		c = Commit{}
	}
	now := t.resume(in, c)
	in.fill = f
	return now
}

// unfilled returns the number of offsets that the fill of an input has yet to pass, from the given one.
func (in *input) unfilled(offset int64) int64 {
	if in.fill == nil {
		return 0
	}
	return max(0, in.fill.end-offset)
}

// announceFill takes back the task's watermarks. A table behind a repartition topic may have rows from before
// a rollback, and must not be joined while older ones replace them.
func (t *Task) announceFill(in *input) {
	t.sendWatermarks()
	t.worker.Log.Info("filling tables from the start of their topic", "partition", in.partition,
		"stores", in.fill.stores, "offset", in.committed, "end", in.fill.end)
}

// finishFill must be called after a commit.
func (t *Task) finishFill(in *input) {
	if in.fill != nil && in.unfilled(in.committed) == 0 {
		t.worker.Log.Info("tables are filled", "partition", in.partition, "stores", in.fill.stores)
		in.fill = nil
	}
}

// Skips reports whether the present record is kept from an operator, because it only fills tables.
func (t *Task) Skips(op *Operator) bool {
	return t.filling != nil && !slices.Contains(t.filling.operators, op)
}
