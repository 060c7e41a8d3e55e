package core

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Each committed offset names the version that has processed the records before it. So the offsets show
// which stores lack records, also after an upgrade that a crash has interrupted, and after a rollback.

// UpgradeError means that a version would give wrong results with the state of earlier ones.
type UpgradeError struct {
	app     string
	changes []versionChange
}

// versionChange is a difference from an earlier version that affects results.
type versionChange struct {
	subject string // "store `stock`"
	problem string // continues the sentence
}

// name returns the argument of AcceptChange.
func (c versionChange) name() string {
	_, name, _ := strings.Cut(c.subject, "`")
	return strings.TrimSuffix(name, "`")
}

func (c versionChange) String() string { return c.subject + " " + c.problem }

func (e *UpgradeError) Error() string {
	text := "this version of " + e.app + " would give wrong results with the existing state:\n"
	var names []string
	for _, c := range e.changes {
		text, names = text+"- "+c.String()+"\n", append(names, c.name())
	}
	names = sortedSet(names)
	return text + fmt.Sprintf("Either %s.\nOr accept this: start with -accept-change %s, or call AcceptChange(\"%s\").",
		reprocessAdvice(e.app), strings.Join(names, ","), strings.Join(names, `", "`))
}

func reprocessAdvice(app string) string {
	return "reprocess the input, with a new application name or after `odradek streams reset " + app + "`"
}

// CheckUpgrade compares the plan with Plan.Earlier. commits are those of any of its inputs. It returns
// the changes that the application accepts, or an *UpgradeError with the others.
func (p *Plan) CheckUpgrade(commits Commits) (accepted []string, err error) {
	u := &upgrade{Plan: p, readers: p.otherReaders(commits)}
	u.compareOrigins()
	if len(u.readers) > 0 {
		u.findIncompleteStores()
		u.findTablesAhead()
		u.compareOutputs()
	}
	var refused []versionChange
	for _, c := range u.changes {
		if slices.Contains(p.Accepted, c.name()) {
			accepted = append(accepted, c.String())
		} else {
			refused = append(refused, c)
		}
	}
	if refused != nil {
		return nil, &UpgradeError{p.Name, refused}
	}
	return accepted, nil
}

// otherReaders returns, by topic, the other versions that were the last to process one of its partitions.
// An offset that a tool has set counts for the version that ran last.
func (p *Plan) otherReaders(commits Commits) map[string]Versions {
	readers := map[string]Versions{}
	for partition, c := range commits {
		v := cmp.Or(p.Earlier.withID(parseMetadata(c.Metadata).version), p.Earlier.Last())
		if c.Offset > 0 && v != nil && v.ID != p.Version.ID {
			readers[partition.Topic] = readers[partition.Topic].With(v)
		}
	}
	for _, versions := range readers {
		slices.SortFunc(versions, func(a, b *Version) int { return strings.Compare(a.ID, b.ID) })
	}
	return readers
}

// upgrade collects the changes of a plan.
type upgrade struct {
	*Plan
	readers map[string]Versions // see otherReaders
	changes []versionChange
}

// add notes the first problem of a subject.
func (u *upgrade) add(subject, format string, args ...any) {
	if !slices.ContainsFunc(u.changes, func(c versionChange) bool { return c.subject == subject }) {
		u.changes = append(u.changes, versionChange{subject, fmt.Sprintf(format, args...)})
	}
}

// eachReader calls visit for the other versions that have processed records on their way to some operators.
func (u *upgrade) eachReader(ops []*Operator, visit func(*Source, *Version)) {
	for _, s := range slices.Backward(u.graph.sources(ops...)) {
		for _, v := range u.readers[s.Topic] {
			visit(s, v)
		}
	}
}

// compareOrigins finds the stores and repartitionings that have records of another origin.
func (u *upgrade) compareOrigins() {
	for _, name := range slices.Sorted(maps.Keys(u.Version.Origins)) {
		last, now := u.Earlier.lastWith(name), u.Version.Origins[name]
		i := slices.IndexFunc(u.Stores, func(s *StoreSpec) bool { return s.Schema.Name == name })
		switch {
		case last == nil || last.Origins[name] == now || now == unordered:
		case i < 0:
			u.add(name, "was %s and is now %s: the records that wait in it may be late, or miss rows of a table",
				last.Origins[name], now)
		case !u.Stores[i].NeedsNoPast:
			u.add(name, "was %s and is now %s: it would keep its old contents; for an empty store, rename it",
				last.Origins[name], now)
		}
	}
}

// findIncompleteStores finds the stores that lack records, and cannot be filled.
func (u *upgrade) findIncompleteStores() {
	for _, store := range u.Stores {
		if store.NeedsNoPast || u.graph.fillPath(store) != nil {
			continue
		}
		name := store.Schema.Name
		u.eachReader(store.Operators, func(s *Source, v *Version) {
			if u.Earlier.lastWith(name) == nil {
				u.add(name, "is new: it would start empty, and lack the past records of %s",
					s.name())
			} else if !v.hasSame(store, u.Version) {
				u.add(name, "lacks the records of %s that another version has processed", s.name())
			}
		})
	}
}

// findTablesAhead finds the topics that were not read while a table that they are joined with has advanced.
func (u *upgrade) findTablesAhead() {
	for _, join := range u.Operators {
		if join.Table == nil {
			continue
		}
		for _, op := range upstream(u.graph.senders, join.Table) {
			if store := u.graph.storeOf[op]; store != nil {
				u.eachReader(store.Operators, func(_ *Source, v *Version) { u.compareJoin(join, store, v) })
			}
		}
	}
}

func (u *upgrade) compareJoin(join *Operator, table *StoreSpec, v *Version) {
	for _, s := range u.graph.sources(join) {
		if !s.IsInternal() && v.hasSame(table, u.Version) && !slices.Contains(v.Topics, s.Topic) {
			u.add(s.name(), "was not read while %s advanced: its old records would be joined with newer rows",
				table.Schema.Name)
		}
	}
}

// compareOutputs finds the records that an output topic would lose, or get twice.
func (u *upgrade) compareOutputs() {
	for _, sink := range u.outputs() {
		now := u.Version.Outputs[sink.Topic]
		u.eachReader([]*Operator{sink.Operator}, func(_ *Source, v *Version) {
			before, wasWritten := v.Outputs[sink.Topic]
			for _, name := range before {
				if !slices.Contains(now, name) {
					u.add(name, "no longer leads to topic `%s`: the records that wait in it would be lost", sink.Topic)
				}
			}
			for _, name := range now {
				if wasWritten && !slices.Contains(before, name) && v.Origins[name] != "" {
					u.add(name, "now leads to topic `%s`, which may already have the records that wait in it",
						sink.Topic)
				}
			}
		})
	}
}
