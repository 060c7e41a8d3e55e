package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"time"

	"odradek/sim/campaign"
	"odradek/sim/tracing"
	"odradek/tla/tlc"
)

func main() {
	var o options
	flag.StringVar(&o.seeds, "seeds", "0..20", "seeds to run, A..B")
	o.campaign = campaign.Crashes
	const campaigns = "crashes (default), lose-disks, lose-all-but-one or truncate-tail"
	flag.Func("campaign", campaigns, func(name string) (err error) {
		o.campaign, err = campaign.Parse(name)
		return err
	})
	flag.IntVar(&o.variants, "variants", 0, "number of variants of each kind, with an error in one line")
	flag.IntVar(&o.maxPartitions, "most", 0, "maximum number of partitions per run; 0: all")
	flag.IntVar(&o.lines, "lines", 0, "maximum number of lines per trace; 0: all")
	flag.IntVar(&o.batch, "batch", 40, "number of traces per run of TLC")
	flag.BoolVar(&o.steps, "steps", false, "also check each action against Next, which takes longer")
	flag.StringVar(&o.specs, "specs", "tla", "directory of the specifications")
	flag.StringVar(&o.moduleDir, "keep", "", "keep the generated modules in this directory")
	flag.Parse()
	if err := o.run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "traces:", err)
		os.Exit(1)
	}
}

// options holds the flags.
type options struct {
	campaign                              campaign.Campaign
	seeds, specs, moduleDir               string
	variants, batch, maxPartitions, lines int
	steps                                 bool
}

// errRejected means that a trace is not a behaviour of the specification.
var errRejected = errors.New("some traces were rejected")

func (o *options) run(ctx context.Context) error {
	first, last, err := parseSeeds(o.seeds)
	if err != nil {
		return err
	}
	tool, err := tlc.Find(ctx)
	if err != nil {
		return tlc.Skip("traces", err)
	}
	s := &session{
		o:                o,
		check:            traceChecker{tool: tool, specs: o.specs, steps: o.steps},
		start:            time.Now(),
		first:            first,
		last:             last,
		rng:              rand.New(rand.NewPCG(first, last)),
		groups:           map[traceGroup][]tracing.Trace{},
		actions:          map[string]int{},
		variantsMade:     map[kind]int{},
		variantsAccepted: map[kind]int{},
	}
	if err := s.checkAll(ctx); err != nil {
		return err
	}
	s.report()
	if s.rejected > 0 {
		return errRejected
	}
	return nil
}

func parseSeeds(text string) (first, last uint64, err error) {
	a, b, _ := strings.Cut(text, "..")
	first, err = strconv.ParseUint(a, 10, 64)
	if err == nil {
		last, err = strconv.ParseUint(b, 10, 64)
	}
	if err != nil {
		return 0, 0, fmt.Errorf("seeds %q are not of the form A..B", text)
	}
	return first, last, nil
}
