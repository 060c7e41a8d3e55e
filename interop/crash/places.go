package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"odradek/internal/fusedisk"
)

var (
	//go:embed unreached.txt
	unreachedList string
	//go:embed unnoticed.txt
	unnoticedList string
)

// parseList returns the names in a list. Lines with names are followed by indented ones with the reason.
func parseList(text string) (names []string) {
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "node/") || strings.HasPrefix(line, "cmd/") {
			names = append(names, strings.TrimSpace(line))
		}
	}
	return names
}

// checkLists returns an error if a list names a place that does not exist.
func checkLists(places []place) error {
	for _, name := range parseList(unreachedList + unnoticedList) {
		if !slices.ContainsFunc(places, func(p place) bool { return p.name == name }) {
			return fmt.Errorf("%s does not exist: rename or remove it in the lists in interop/crash", name)
		}
	}
	return nil
}

// recordMarked records scripts with the marked program.
func (t *tool) recordMarked(ctx context.Context, scripts []*script) ([]place, []*recording, error) {
	places, err := t.buildMarked(ctx)
	if err != nil {
		return nil, nil, err
	}
	if err := checkLists(places); err != nil {
		return nil, nil, err
	}
	recordings, failures := make([]*recording, len(scripts)), make([]error, len(scripts))
	var group errgroup.Group
	group.SetLimit(cap(t.addrs))
	for i, s := range scripts {
		group.Go(func() error {
			recordings[i], failures[i] = t.record(ctx, s, fusedisk.NewState(), s.run)
			return nil
		})
	}
	return places, recordings, errors.Join(group.Wait(), errors.Join(failures...))
}

func (p place) isReachedBy(recordings []*recording) bool {
	return slices.ContainsFunc(recordings, func(r *recording) bool { return r.reached[p.number] })
}

// checkPlaces fails if a place is neither reached by a script nor in unreached.txt.
func (t *tool) checkPlaces(ctx context.Context, scripts []*script) error {
	places, recordings, err := t.recordMarked(ctx, scripts)
	if err != nil {
		return err
	}
	listed, reached, missing := parseList(unreachedList), 0, 0
	for _, p := range places {
		switch isListed := slices.Contains(listed, p.name); {
		case p.isReachedBy(recordings):
			reached++
			if isListed {
				fmt.Println("reached, although it is in unreached.txt:", p.name)
			}
		case !isListed:
			missing++
			fmt.Println("NOT REACHED:", p.name)
		}
	}
	fmt.Printf("%d places sync, rename or delete: %d are reached, %d are in unreached.txt\n",
		len(places), reached, len(places)-reached-missing)
	if missing > 0 {
		return fmt.Errorf("no script reaches %d places: extend one in interop/crash", missing)
	}
	return nil
}
