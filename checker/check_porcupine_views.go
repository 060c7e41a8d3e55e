package checker

import (
	"cmp"
	"html"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// PorcupineView is the page that Porcupine's visualizer makes of one window.
type PorcupineView struct {
	TP        TP
	Group     string // the window has the committed offset or deliveries of this group; "": it has the log
	Verdict   porcupine.CheckResult
	Ops       []ID
	Processes []int32 // by the number of their row on the page
	HTML      string
}

// viewTimeout limits Porcupine's search for one view. After it the page shows the longest orders found.
const viewTimeout = 2 * time.Second

// viewCandidate is the window that shows most about a log or a committed offset.
type viewCandidate struct {
	porcupineWindow
	tp    TP
	group string
	rank  int // see rankWindow
}

// PorcupineViews returns at most limit views, each of another log or committed offset. Windows with the operations
// of anomalies come first, then the largest. Logs that may have gaps have no windows. It repeats the sweep, and so
// works after Check, too.
func (r *Result) PorcupineViews(limit int) ([]PorcupineView, error) {
	candidates := r.viewCandidates()
	slices.SortStableFunc(candidates, func(a, b viewCandidate) int { return cmp.Compare(b.rank, a.rank) })
	var views []PorcupineView
	for _, c := range candidates[:min(limit, len(candidates))] {
		v, err := r.visualize(c)
		if err != nil {
			return nil, err
		}
		views = append(views, v)
	}
	return views, nil
}

// viewCandidates returns the window of the highest rank for each log and each committed offset that has one.
func (r *Result) viewCandidates() (all []viewCandidate) {
	weights := r.opWeights()
	offer := func(tp TP, group string, w porcupineWindow) {
		c := viewCandidate{w, tp, group, rankWindow(w, weights)}
		last := len(all) - 1
		switch {
		case len(w.ops) == 0:
		case last < 0 || all[last].tp != tp || all[last].group != group:
			all = append(all, c)
		case c.rank > all[last].rank:
			all[last] = c
		}
	}
	run := newCheckRun(r.history, r.opts)
	for _, p := range run.logs {
		p.sweep()
		if p.gapsAllowed() {
			continue
		}
		for w := newWindowBuilder(p); w.next(); {
			offer(p.tp, "", w.porcupineWindow)
		}
	}
	for _, g := range run.collectGroups() {
		g.check()
		for _, p := range g.partitions {
			for _, w := range p.windows() {
				offer(p.tp, g.name, w)
			}
		}
	}
	for _, p := range run.collectShares() {
		for _, w := range p.windows() {
			offer(p.tp, p.Name, w)
		}
	}
	return all
}

// opWeights returns a weight for the wrong operation of each anomaly. Earlier anomalies weigh more, and each more
// than the size of a window.
func (r *Result) opWeights() map[ID]int {
	weights := map[ID]int{}
	for i, a := range slices.Backward(r.Anomalies) {
		if len(a.Ops) > 0 {
			weights[a.Ops[len(a.Ops)-1]] = r.history.Len() + len(r.Anomalies) - i
		}
	}
	return weights
}

// rankWindow returns the largest weight of an operation in the window, or else the size of the window.
func rankWindow(w porcupineWindow, weights map[ID]int) int {
	rank := len(w.ops)
	for _, id := range w.ids {
		rank = max(rank, weights[id])
	}
	return rank
}

// visualize lets Porcupine check and draw a window. The visualizer has a row for each number up to the largest
// ClientId, so the processes are numbered anew.
func (r *Result) visualize(c viewCandidate) (PorcupineView, error) {
	v := PorcupineView{TP: c.tp, Group: c.group, Ops: c.ids}
	for _, op := range c.ops {
		v.Processes = append(v.Processes, int32(op.ClientId))
	}
	slices.Sort(v.Processes)
	v.Processes = slices.Compact(v.Processes)
	for i := range c.ops {
		op := &c.ops[i]
		op.ClientId = slices.Index(v.Processes, int32(op.ClientId))
		op.Metadata = html.EscapeString(r.history.Describe(c.ids[i])) // the visualizer inserts it as HTML
	}
	describe := c.model.DescribeState // a state is inserted as HTML, too, and may have the metadata of a commit
	c.model.DescribeState = func(state any) string { return html.EscapeString(describe(state)) }
	verdict, info := porcupine.CheckOperationsVerbose(c.model, c.ops, viewTimeout)
	var page strings.Builder
	err := porcupine.Visualize(c.model, info, &page)
	v.Verdict, v.HTML = verdict, page.String()
	return v, err
}
