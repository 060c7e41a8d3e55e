// Command tla checks the TLA+ specifications with the model checker TLC: models that should
// hold, and models with a historical bug, which must violate a given property.
//
//	go run ./tla [-full] [-only text] [-workers 2] [-memory 2g] [-specs folder]
//
// It exits with 1 if a model does not have its expected result. If Java or TLC is missing, it
// prints SKIP and exits with 0, or with 1 if $TLA_REQUIRED=1.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"odradek/tla/tlc"
)

// run holds the options of the command.
type run struct {
	full        bool
	only, specs string
	tool        tlc.Tool
	failures    int
}

func main() {
	var r run
	flag.BoolVar(&r.full, "full", false, "also check the large models, which take minutes")
	flag.StringVar(&r.only, "only", "", "check only models whose name contains this text")
	flag.StringVar(&r.specs, "specs", "tla", "directory of the specifications")
	workers := flag.Int("workers", 2, "number of TLC threads")
	memory := flag.String("memory", "2g", "maximum heap size of TLC")
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	tool, err := tlc.Find(ctx)
	if err == nil {
		r.tool, r.tool.Workers, r.tool.Memory = tool, *workers, *memory
		err = r.checkAll(ctx)
	} else {
		err = tlc.Skip("specifications", err)
	}
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// checkAll runs TLC on every configuration in the directory specs, and returns an error if one does
// not have its expected result. Slow ones run with full only.
func (r *run) checkAll(ctx context.Context) error {
	configs, err := tlc.Configs(r.specs)
	if err != nil {
		return err
	}
	for _, c := range configs {
		if !strings.Contains(c.File, r.only) || (c.Slow != "" && !r.full) {
			continue
		}
		if err := r.checkModel(ctx, c); err != nil {
			fmt.Println("WRONG", err)
			r.failures++
		}
	}
	if r.failures > 0 {
		return fmt.Errorf("%d models do not have their expected result", r.failures)
	}
	return ctx.Err()
}

// checkModel checks one model and prints a line with the result.
func (r *run) checkModel(ctx context.Context, c tlc.Config) error {
	name := strings.TrimSuffix(c.File, ".cfg")
	got, err := r.tool.Run(ctx, r.specs, c, func(line string) {
		if r.full {
			fmt.Fprintf(os.Stderr, "  %s: %s\n", name, line)
		}
	})
	if err == nil {
		err = got.Check(c)
	}
	if err != nil {
		return err
	}
	elapsed := got.Took.Round(time.Second)
	if c.Expect == tlc.Holds {
		fmt.Printf("%-28s holds: %s states, depth %s, %v\n", name, got.Distinct, got.Depth, elapsed)
	} else {
		fmt.Printf("%-28s violates %s after %d steps, %v: %s\n", name, got.Violated, got.Steps, elapsed, c.Description)
	}
	return nil
}
