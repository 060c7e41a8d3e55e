package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"odradek/internal/fusedisk"
)

// misplacement removes the syncs of one place from a recording, or moves each before the last change that it covers.
// A process cannot observe the effect of a sync, so this is a recording that the changed program could have made.
type misplacement struct {
	removed map[int]bool        // by index in the log
	early   map[int]fusedisk.Op // by the index of the operation that it precedes
}

func misplace(r *recording, place int, moves bool) *misplacement {
	m := &misplacement{map[int]bool{}, map[int]fusedisk.Op{}}
	lastChange := map[fusedisk.Inode]int{}
	for i, op := range r.log {
		switch {
		case op.Kind == fusedisk.Write:
			lastChange[op.Inode] = i
		case op.Kind == fusedisk.Truncate: // most only release reserved space, so an unsynced write is preferred
			if _, found := lastChange[op.Inode]; !found {
				lastChange[op.Inode] = i
			}
		case !isSync(op):
			lastChange[op.From.Dir], lastChange[op.To.Dir] = i, i
		case slices.Contains(r.places[i], place) && !op.Failed:
			m.removed[i] = true
			if change, found := lastChange[op.Inode]; found && moves {
				m.early[change] = op
			}
		}
		if isSync(op) {
			delete(lastChange, op.Inode)
		}
	}
	return m
}

// apply carries out the operation with an index. A nil misplacement changes nothing.
func (m *misplacement) apply(disk *fusedisk.State, index int, op fusedisk.Op) {
	if m != nil {
		if sync, found := m.early[index]; found {
			disk.Apply(sync)
		}
		if m.removed[index] {
			return
		}
	}
	disk.Apply(op)
}

// suspect is a state of a misplacement. Those with a lower rank are more likely to violate a promise.
type suspect struct {
	crashState
	original crashState // what the same power cut leaves without the misplacement
	rank     int
}

// momentPair is one moment with and without a misplacement.
type momentPair struct{ misplaced, original moment }

// windows returns the runs of moments at which a misplacement leaves less durable than the recording does.
func (m *misplacement) windows(r *recording) iter.Seq[[]momentPair] {
	return func(yield func([]momentPair) bool) {
		next, stop := iter.Pull(r.moments(nil))
		defer stop()
		var window []momentPair
		for at := range r.moments(m) {
			original, _ := next()
			if at.disk.Unsynced() > original.disk.Unsynced() {
				at.disk, original.disk = at.disk.Clone(), original.disk.Clone()
				window = append(window, momentPair{at, original})
				continue
			}
			if len(window) > 0 && !yield(window) {
				return
			}
			window = nil
		}
		if len(window) > 0 {
			yield(window)
		}
	}
}

// suspects returns the states of a misplacement that are most likely to violate a promise. The last moment before
// another sync makes up for the missing one comes first, because the most depends on it by then.
func (t *tool) suspects(r *recording, m *misplacement, limit int) (all []suspect) {
	if len(m.removed) == 0 {
		return nil
	}
	count := 0
	for window := range m.windows(r) {
		for i, at := range choose(window) {
			rank := i + count/2
			if at.original.isEndOfPromise() {
				rank = 0
			}
			for _, cut := range append([]fusedisk.Cut{allLost, dataLost}, at.original.mixtures(t.mixtures, t.seed)...) {
				if s := (suspect{at.misplaced.after(cut), at.original.after(cut), rank}); s.key != s.original.key {
					all, rank = append(all, s), rank+2
				}
			}
		}
		all, count = mostLikely(all, limit), count+1
		if count > limit {
			break
		}
	}
	return all
}

// choose returns a few moments of a window, the last one first, and those at which a promise ends.
func choose(window []momentPair) (chosen []momentPair) {
	const spread = 6
	for i, at := range slices.Backward(window) {
		if (len(window)-1-i)%(len(window)/spread+1) == 0 || at.original.isEndOfPromise() {
			chosen = append(chosen, at)
		}
	}
	return chosen
}

// mostLikely returns the different states with the lowest ranks.
func mostLikely(all []suspect, limit int) (first []suspect) {
	slices.SortStableFunc(all, func(a, b suspect) int { return cmp.Compare(a.rank, b.rank) })
	seen := map[stateKey]bool{}
	for _, s := range all {
		if !seen[s.key] && len(first) < limit {
			first, seen[s.key] = append(first, s), true
		}
	}
	return first
}

// notice returns the first violation that a misplacement causes, or "", and the number of states that it has tried.
// passed has the states that violate nothing.
func (t *tool) notice(
	ctx context.Context, recordings []*recording, p place, moves bool, limit int, passed *sync.Map,
) (violation string, tried int, err error) {
	var all []suspect
	for _, r := range recordings {
		all = mostLikely(append(all, t.suspects(r, misplace(r, p.number, moves), limit)...), limit)
	}
	for i, s := range all {
		if _, found := passed.Load(s.key); found {
			continue
		}
		err := t.check(ctx, s.crashState, "")
		if errors.Is(err, errViolation) {
			text, _, _ := strings.Cut(err.Error(), "\n")
			return text, i + 1, t.check(ctx, s.original, filepath.Join(t.failures, "prove")) // the control
		}
		if err != nil {
			return "", i, err
		}
		passed.Store(s.key, true)
	}
	return "", len(all), nil
}

// firstTries is the number of states that are tried for each misplacement. More follow unless it is explained.
const firstTries = 10

// prove fails if the removal or the move of a sync is neither noticed nor explained.
func (t *tool) prove(ctx context.Context, scripts []*script) error {
	only, err := regexp.Compile(t.only)
	if err != nil {
		return err
	}
	places, recordings, err := t.recordMarked(ctx, scripts)
	if err != nil {
		return err
	}
	places = slices.DeleteFunc(places, func(p place) bool { return !p.isSync || !only.MatchString(p.name) })
	var mu sync.Mutex
	var passed sync.Map
	counts, done := map[string]int{}, 0
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(cap(t.addrs))
	for _, p := range places {
		group.Go(func() error {
			for _, change := range []string{"removed", "moved"} {
				violation, tried, err := t.notice(ctx, recordings, p, change == "moved", firstTries, &passed)
				if err == nil && p.result(violation != "", true) == unexplained && tried == firstTries {
					violation, tried, err = t.notice(ctx, recordings, p, change == "moved", t.tries, &passed)
				}
				if err != nil {
					return err
				}
				result := p.result(violation != "", p.isReachedBy(recordings))
				mu.Lock()
				counts[result]++
				done++
				fmt.Printf("%s %s %s: %s, %d states  %s\n",
					progressBar(done, 2*len(places)), p.name, change, result, tried, violation)
				mu.Unlock()
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	fmt.Printf("%d syncs, each removed and moved, %d states: %v\n", len(places), t.checked.Load(), counts)
	if counts[unexplained] > 0 {
		return errors.New("extend a script, or explain in interop/crash/unnoticed.txt what the sync protects")
	}
	return nil
}

const unexplained = "NOT NOTICED"

func (p place) result(isNoticed, isReached bool) string {
	switch {
	case isNoticed:
		return "noticed"
	case !isReached && slices.Contains(parseList(unreachedList), p.name):
		return "unreached"
	case slices.Contains(parseList(unnoticedList), p.name):
		return "explained"
	}
	return unexplained
}
