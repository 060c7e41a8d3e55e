package invariant

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"odradek/internal/wholebatch"
	"odradek/node/coordinator"
	"odradek/node/record"
)

// logEntry is a record or a marker in the log of a coordinator.
type logEntry struct {
	coordinator.Record
	coordinator.Origin
	marker *coordinator.Marker // instead of the record
}

// entriesOf returns the content of a batch at an offset.
func entriesOf(b record.Batch, offset int64, c *record.Compressor) (all []logEntry, err error) {
	from := coordinator.Origin{BatchOffset: offset}
	if b.IsTransactional() {
		from.Producer = &coordinator.Producer{ID: b.ProducerID(), Epoch: b.ProducerEpoch()}
	}
	if kind, _, isMarker := record.ReadMarkerBatch(b); isMarker && from.Producer != nil {
		return []logEntry{{Origin: from, marker: &coordinator.Marker{Producer: *from.Producer, Type: kind}}}, nil
	}
	for r, err := range wholebatch.Records(b, c, 0) {
		if err != nil {
			return nil, fmt.Errorf("unreadable-coordinator-record: at offset %d: %w", offset, err)
		}
		if !b.IsControl() {
			from.Timestamp = r.Timestamp
			own := coordinator.Record{Key: bytes.Clone(r.Key), Value: bytes.Clone(r.Value)}
			all = append(all, logEntry{Record: own, Origin: from})
		}
	}
	return all, nil
}

// reloads checks that a coordinator which loads the log gets the state of the one that has written it. That must hold
// for the whole log, and for what compaction or pruning leaves of it.
type reloads struct {
	newState    func() coordinator.StateMachine
	isCompacted bool
	comparison  comparison

	log      []logEntry
	copy     coordinator.Copy // zero: there is none yet
	replayed int              // entries of log that copy has

	// The checks are as frequent as their cost allows.
	credit        int // values that may be compared
	nextShortened int // length of log from which on its shortened form is loaded again
}

// creditPerEntry is the number of values that may be compared for each record of the log.
const creditPerEntry = 60

func (r *reloads) add(entries []logEntry) {
	r.log = append(r.log, entries...)
	r.credit += creditPerEntry * len(entries)
}

// prune removes the entries before an offset. The next check loads the rest.
func (r *reloads) prune(before int64) {
	n := len(r.log)
	r.log = slices.DeleteFunc(r.log, func(e logEntry) bool { return e.BatchOffset < before })
	if len(r.log) < n {
		r.copy, r.replayed = coordinator.Copy{}, 0
	}
}

func (r *reloads) isDue() bool { return r.replayed < len(r.log) && r.credit > 0 }

// check compares a state with those that result from the log.
func (r *reloads) check(running coordinator.Copy) error {
	if r.copy.State == nil {
		r.copy = coordinator.NewCopy(r.newState())
	}
	err := r.compare(running, r.copy, r.log[r.replayed:], "the log")
	r.replayed = len(r.log)
	if err != nil || !r.isCompacted || len(r.log) < r.nextShortened {
		return err
	}
	r.nextShortened = len(r.log) + len(r.log)/4 + 1
	keepsTombstones := len(r.log)%2 == 0
	return r.compare(running, coordinator.NewCopy(r.newState()), compact(r.log, keepsTombstones), "the compacted log")
}

// compare replays entries, and compares the result with a state.
func (r *reloads) compare(running, loaded coordinator.Copy, entries []logEntry, source string) (err error) {
	for _, e := range entries {
		if e.marker != nil {
			err = loaded.State.ReplayMarker(*e.marker)
		} else {
			err = loaded.Replay(e.Record, e.Origin)
		}
		if err != nil {
			return fmt.Errorf("unreadable-coordinator-record: at offset %d: %w", e.BatchOffset, err)
		}
	}
	c := &r.comparison
	c.values = 0
	text := cmp.Or(c.between(running.State, loaded.State), c.between(running.Owners.ByID(), loaded.Owners.ByID()))
	r.credit = min(r.credit, 10*creditPerEntry) - c.values
	if text != "" {
		return fmt.Errorf("reload-differs: after a load of %s, %s", source, text)
	}
	return nil
}

// compact returns what the cleaner leaves of a log: the last record of each key, before the first open transaction.
func compact(log []logEntry, keepsTombstones bool) (kept []logEntry) {
	stable, isAborted := resolveTransactions(log)
	last := map[string]int{}
	for i, e := range log[:stable] {
		if e.marker == nil && !isAborted[i] {
			last[string(e.Key)] = i
		}
	}
	for i, e := range log[:stable] {
		if e.marker != nil || (!isAborted[i] && last[string(e.Key)] == i && (e.Value != nil || keepsTombstones)) {
			kept = append(kept, e)
		}
	}
	return append(kept, log[stable:]...)
}

// resolveTransactions returns the index of the first record of an open transaction, and which records are aborted.
func resolveTransactions(log []logEntry) (stable int, isAborted []bool) {
	stable, isAborted = len(log), make([]bool, len(log))
	nextMarker := map[int64]*coordinator.Marker{}
	for i, e := range slices.Backward(log) {
		switch {
		case e.Producer == nil:
		case e.marker != nil:
			nextMarker[e.Producer.ID] = e.marker
		case nextMarker[e.Producer.ID] == nil:
			stable = i
		default:
			isAborted[i] = nextMarker[e.Producer.ID].Type == record.Abort
		}
	}
	return stable, isAborted
}
