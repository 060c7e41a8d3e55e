package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"odradek/internal/fusedisk"
)

// maxViolations is the number of violations after which the other states of a recording are skipped.
const maxViolations = 3

// runScripts records each script, and checks its states.
func (t *tool) runScripts(ctx context.Context, scripts []*script) (all error) {
	for i, s := range scripts {
		began, before := time.Now(), t.checked.Load()
		r, err := t.record(ctx, s, fusedisk.NewState(), s.run)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err == nil {
			err = t.checkStates(ctx, r, t.mixtures, t.again)
		}
		result := "ok"
		if err != nil {
			result, all = "FAILED\n"+err.Error(), errors.New("a script has failed")
		}
		fmt.Printf("%s %-14s %5d states %4.0f s  %s\n",
			progressBar(i+1, len(scripts)), s.name, t.checked.Load()-before, time.Since(began).Seconds(), result)
	}
	fmt.Printf("%d crash states checked\n", t.checked.Load())
	return all
}

func progressBar(done, total int) string {
	const width = 20
	return fmt.Sprintf("[%-*s]", width, strings.Repeat("#", done*width/total))
}

// checkStates checks all states of a recording, and then those of the starts on a few of them.
func (t *tool) checkStates(ctx context.Context, r *recording, mixtures, again int) error {
	var group errgroup.Group
	group.SetLimit(cap(t.addrs))
	var violations atomic.Int32
	var chosen []crashState
	random, count := rand.New(rand.NewPCG(t.seed, 0)), 0
	for s := range r.states(mixtures, t.seed) {
		if violations.Load() >= maxViolations || ctx.Err() != nil {
			break
		}
		count++
		if len(chosen) < again {
			chosen = append(chosen, s)
		} else if i := random.IntN(count); i < again {
			chosen[i] = s
		}
		dir := filepath.Join(t.failures, fmt.Sprint(r.script.name, "-", count))
		group.Go(func() error {
			err := t.check(ctx, s, dir)
			if errors.Is(err, errViolation) {
				violations.Add(1)
				fmt.Fprintf(os.Stderr, "%v\n  the state is in %s\n", err, dir)
				return nil
			}
			return err
		})
	}
	if err := errors.Join(group.Wait(), ctx.Err()); err != nil {
		return err
	}
	if violations.Load() > 0 {
		return fmt.Errorf("%d of %d states violate a promise", violations.Load(), count)
	}
	for _, s := range chosen {
		if err := t.crashAgain(ctx, s); err != nil {
			return fmt.Errorf("during the start after a power cut (%v): %w", s, err)
		}
	}
	return nil
}

// crashAgain records the start on a state, and checks the states of that recording.
func (t *tool) crashAgain(ctx context.Context, s crashState) error {
	r, err := t.record(ctx, s.recording.script, s.disk, func(r *recorder) {
		r.disk.Note(s.promised)
		r.begin()
		r.err = s.promised.verify(ctx, r.cluster)
	})
	if err != nil {
		return err
	}
	return t.checkStates(ctx, r, min(t.mixtures, 2), 0)
}
