package world

import (
	"time"

	"odradek/faults"
)

// network holds the active network faults.
type network struct {
	blocks         map[link]int           // number of faults that block a link
	delays         map[link]time.Duration // additional delay of each piece
	pieceIntervals map[link]time.Duration // minimum time between two pieces of a connection
	stalled        []*pipe                // in the order in which they stalled
}

func newNetwork() network {
	return network{blocks: map[link]int{}, delays: map[link]time.Duration{}, pieceIntervals: map[link]time.Duration{}}
}

// blocked reports whether a fault blocks the link.
func (n *network) blocked(l link) bool { return n.blocks[l] > 0 }

// unreachable reports whether no connection can be established between two sides because a
// direction is blocked.
func (n *network) unreachable(a, b int) bool {
	return n.blocked(link{a, b}) || n.blocked(link{b, a})
}

// block adds a fault that blocks a link. Such faults may overlap.
func (w *World) block(l link) { w.net.blocks[l]++ }

// unblock removes a fault that blocks a link. After the last one stalled connections continue.
func (w *World) unblock(l link) {
	if addToLink(w.net.blocks, l, -1) {
		return
	}
	for _, x := range w.net.stalled {
		if x.link == l {
			x.retry()
		}
	}
}

// addToLink adds by to the value of a link and reports whether the value is not zero
// afterwards.
func addToLink[T int | time.Duration](values map[link]T, l link, change T) bool {
	values[l] += change
	left := values[l] != 0
	if !left {
		delete(values, l)
	}
	return left
}

// startNetworkFault carries out a network fault and returns the function that ends it.
func (w *World) startNetworkFault(f faults.Fault) (heal func()) {
	l := link{f.On, f.To}
	switch f.Kind {
	case faults.Block:
		w.block(l)
		return func() { w.unblock(l) }
	case faults.DelayLink:
		addToLink(w.net.delays, l, f.Delay)
		return func() { addToLink(w.net.delays, l, -f.Delay) }
	case faults.ClogLink:
		addToLink(w.net.pieceIntervals, l, f.Delay)
		return func() { addToLink(w.net.pieceIntervals, l, -f.Delay) }
	}
	cut := w.linksCutBy(f.Groups)
	for _, l := range cut {
		w.block(l)
	}
	return func() {
		for _, l := range cut {
			w.unblock(l)
		}
	}
}

// linksCutBy returns all links between sides that are in different groups.
func (w *World) linksCutBy(apart faults.Groups) (cut []link) {
	for a := faults.Clients; a < len(w.nodes); a++ {
		for b := faults.Clients; b < len(w.nodes); b++ {
			if apart.Separate(a, b) {
				cut = append(cut, link{a, b})
			}
		}
	}
	return cut
}

// healNetwork ends all network faults.
func (w *World) healNetwork() {
	clear(w.net.blocks)
	clear(w.net.delays)
	clear(w.net.pieceIntervals)
	for _, l := range w.net.stalled {
		l.retry()
	}
}
