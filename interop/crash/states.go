package main

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"maps"
	"slices"

	"odradek/internal/fusedisk"
)

// moment is a time at which the power is cut: just before an operation of a recording, or at its end.
type moment struct {
	recording *recording
	index     int // in the log
	promised  *promises
	disk      *fusedisk.State // valid until the next moment
}

// crashState is what a power cut leaves.
type crashState struct {
	moment
	cut fusedisk.Cut
	key stateKey
}

// stateKey is equal for states whose checks are the same.
type stateKey struct {
	files    [sha256.Size]byte
	promised *promises
}

func isSync(op fusedisk.Op) bool { return op.Kind&(fusedisk.Sync|fusedisk.SyncDir) != 0 }

// moments returns the moments before each sync, where the most is pending, and the end. A promise may end before the
// next sync, so it also returns those before a note that ends one.
func (r *recording) moments(m *misplacement) iter.Seq[moment] {
	return func(yield func(moment) bool) {
		at, hasStarted := moment{recording: r, disk: r.initial.Clone()}, false
		for i, op := range r.log {
			at.index = i
			promised, isPromise := op.Note.(*promises)
			if hasStarted && (isSync(op) || (isPromise && promised.endsOne)) && !yield(at) {
				return
			}
			if isPromise {
				at.promised = promised
			}
			hasStarted = hasStarted || op.Note == begin{}
			m.apply(at.disk, i, op)
		}
		at.index = len(r.log)
		yield(at)
	}
}

// isEndOfPromise reports whether the script withdraws a claim just after the moment.
func (m moment) isEndOfPromise() bool {
	return m.index < len(m.recording.log) && !isSync(m.recording.log[m.index])
}

func (m moment) after(cut fusedisk.Cut) crashState {
	m.disk = m.disk.After(cut)
	files, sum := m.disk.Files(), sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintln(sum, name, len(files[name]))
		sum.Write(files[name])
	}
	return crashState{m, cut, stateKey{[sha256.Size]byte(sum.Sum(nil)), m.promised}}
}

var (
	allLost  = fusedisk.Cut{}
	allKept  = fusedisk.Cut{Data: fusedisk.LoseNone, Names: fusedisk.LoseNone}
	dataLost = fusedisk.Cut{Names: fusedisk.LoseNone}
)

// mixtures returns power cuts that keep a part of what is pending.
func (m moment) mixtures(n int, seed uint64) (cuts []fusedisk.Cut) {
	for i := range n {
		cuts = append(cuts, fusedisk.Mixture(seed<<32+uint64(m.index)<<8+uint64(i)))
	}
	return cuts
}

// states returns the different states of a recording.
func (r *recording) states(mixtures int, seed uint64) iter.Seq[crashState] {
	return func(yield func(crashState) bool) {
		seen := map[stateKey]bool{}
		for m := range r.moments(nil) {
			for _, cut := range append([]fusedisk.Cut{allLost, allKept}, m.mixtures(mixtures, seed)...) {
				s := m.after(cut)
				if !seen[s.key] && !yield(s) {
					return
				}
				seen[s.key] = true
			}
		}
	}
}

func (s crashState) String() string {
	when := "at the end"
	if log := s.recording.log; s.index < len(log) && isSync(log[s.index]) {
		when = "before " + log[s.index].String()
	} else if s.index < len(log) {
		when = "after an acknowledgement"
	}
	return fmt.Sprintf("%s, operation %d, %s, data %v, names %v",
		s.recording.script.name, s.index, when, s.cut.Data, s.cut.Names)
}
