package harness

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/checker"
)

// nemesis alternately partitions and heals the network until ctx is done, then heals it. It
// returns annotations for the history.
func nemesis(
	ctx context.Context, n *Net, names []string, every time.Duration, rng *rand.Rand, clock func() int64,
) []checker.Annotation {
	var annotations []checker.Annotation
	cut := false
	for {
		wait := time.NewTimer(every/2 + time.Duration(rng.Int64N(int64(every))))
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			n.Block(nil)
			return append(annotations, checker.Annotation{At: clock(), Kind: checker.Heal, Text: "end of the run"})
		}
		cut = !cut
		annotation := checker.Annotation{At: clock(), Kind: checker.Heal}
		var links []link
		if cut {
			annotation.Kind = checker.Fault
			links, annotation.Text = drawPartition(names, rng)
		}
		n.Block(links)
		annotations = append(annotations, annotation)
	}
}

// drawPartition draws the shape of a network partition.
func drawPartition(names []string, rng *rand.Rand) (links []link, text string) {
	names = slices.Clone(names)
	rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	half := names[:len(names)/2]
	switch rng.IntN(4) {
	case 0:
		return linksBetween(names[:1], names[1:], true), names[0] + " alone"
	case 1:
		return linksBetween(half, names[len(half):], true), strings.Join(half, " ") + " apart"
	case 2: // one node can talk to both sides
		return linksBetween(half, names[len(half)+1:], true), fmt.Sprintf("%s between %s and the others",
			names[len(half)], strings.Join(half, " "))
	}
	return linksBetween(names[:1], names[1:], false), names[0] + " is not heard"
}

// linksBetween returns the links from some nodes to others; with back also the reverse ones.
func linksBetween(some, others []string, back bool) (links []link) {
	for _, a := range some {
		for _, b := range others {
			links = append(links, link{a, b})
			if back {
				links = append(links, link{b, a})
			}
		}
	}
	return links
}
