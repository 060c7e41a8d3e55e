package checker

import (
	"time"

	"github.com/anishathalye/porcupine"
)

// CheckWithPorcupine judges a history with Check, and in addition gives windows of it to
// Porcupine with the specifications of package models, which share no code with the sweep.
//
// Three more anomalies result: checkers-disagree, if the two differ about a partition;
// porcupine-illegal, if a window has no legal order; and porcupine-unknown, if Porcupine does
// not finish a window within Options.WindowSeconds. Stats.NotInWindows counts the operations
// that no window contains.
func CheckWithPorcupine(h *History, o Options) *Result {
	c := newCheckRun(h, o)
	for _, p := range c.logs {
		p.sweep()
		if !p.gapsAllowed() {
			p.checkWithPorcupine()
		}
	}
	for _, g := range c.collectGroups() {
		g.check()
		for _, p := range g.partitions {
			p.checkWithPorcupine()
		}
	}
	for _, p := range c.collectShares() {
		p.check()
		p.checkWithPorcupine()
	}
	c.finish()
	return c.result
}

// porcupineWindow is a part of a history that is small enough for Porcupine, with its specification.
type porcupineWindow struct {
	model porcupine.Model
	ops   []porcupine.Operation
	ids   []ID // of ops
}

// checkWithPorcupine gives every window of the partition to Porcupine, and compares the
// verdicts.
func (p *partitionLog) checkWithPorcupine() {
	w := newWindowBuilder(p)
	illegal, decided := false, true
	for w.next() {
		switch p.checkWindow(w) {
		case porcupine.Illegal:
			illegal = true
		case porcupine.Unknown:
			decided = false
		}
	}
	p.result.Stats.NotInWindows += w.notInWindows
	switch {
	case illegal && !p.illegal && !p.inconclusive:
		p.report("checkers-disagree", nil, "Porcupine found no linearization, but the sweep did")
	case !illegal && p.illegal && decided && w.isComplete:
		p.report("checkers-disagree", nil, "Porcupine found a linearization, but the sweep did not")
	}
}

// checkWindow returns Porcupine's verdict on the current window of w, and reports it unless it
// is legal.
func (p *partitionLog) checkWindow(w *windowBuilder) porcupine.CheckResult {
	if len(w.ops) == 0 {
		return porcupine.Ok
	}
	p.result.Stats.Windows++
	limit := time.Duration(p.opts.WindowSeconds) * time.Second
	verdict := porcupine.CheckOperationsTimeout(w.model, w.ops, limit)
	switch verdict {
	case porcupine.Illegal:
		p.report("porcupine-illegal", w.ids, "no order of these %d operations is possible after a log of %d records",
			len(w.ops), w.lengthBefore)
	case porcupine.Unknown:
		p.report("porcupine-unknown", w.ids, "no verdict within %v", limit)
	}
	return verdict
}
