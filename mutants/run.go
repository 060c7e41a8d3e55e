package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"
)

// result is the result of trying a mutant.
type result struct {
	name    string
	finding string
	err     error // why it was not found
	cpu     time.Duration
}

// run tries the mutants with these names, and prints a line for each. It returns an error unless all are found.
func run(ctx context.Context, o options, names []string, out io.Writer) error {
	all, err := loadMutants(names)
	if err != nil {
		return err
	}
	if o.finders == "tests" {
		all = slices.DeleteFunc(all, func(m *mutant) bool { return len(m.tests) == 0 })
	}
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	t := &trials{options: o, dir: dir}
	queue, results := make(chan *mutant, len(all)), make(chan result)
	width := 0
	for _, m := range all {
		queue <- m
		width = max(width, len(m.name))
	}
	close(queue)
	for range o.jobs {
		go func() {
			for m := range queue {
				finding, err := t.try(ctx, m)
				results <- result{m.name, finding, err, m.cpu}
			}
		}()
	}

	var missed []string
	cells := map[string]cell{}
	fmt.Fprintf(out, "%7s  %-*s  %7s  %s\n", "", width, "mutant", "CPU s", "found by")
	for i := range all {
		r := <-results
		if ctx.Err() != nil {
			continue // the remaining trials fail at once
		}
		if r.err != nil {
			missed = append(missed, r.name)
			r.finding = "NOT FOUND: " + shorten(r.err.Error())
		}
		progress := fmt.Sprintf("%d/%d", i+1, len(all))
		fmt.Fprintf(out, "%7s  %-*s  %7.1f  %s\n", progress, width, r.name, r.cpu.Seconds(), r.finding)
		cells[r.name] = cell{r.cpu, r.finding}
	}
	if o.writeTable {
		if err := updateTable(finderColumn, cells); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	fmt.Fprintf(out, "%d of %d found\n", len(all)-len(missed), len(all))
	if len(missed) > 0 {
		slices.Sort(missed)
		return fmt.Errorf("not found: %s", strings.Join(missed, " "))
	}
	return nil
}

// shorten returns the first lines of a text. All but one are indented.
func shorten(text string) string {
	const maxLines = 20
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(lines[:min(len(lines), maxLines)], "\n\t")
}
