package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// options holds the flags.
type options struct {
	odradek string
	systems string
	dir     string
	sizes   map[string][]int // by the name of a load
	brokers []int
	limit   bool
	rest    time.Duration
	length  time.Duration
	timeout time.Duration
	json    string
	page    string
}

func main() {
	o := options{sizes: map[string][]int{}}
	flag.StringVar(&o.odradek, "odradek", "bin/odradek", "odradek binary")
	flag.StringVar(&o.systems, "systems", "odradek", "systems to measure: odradek, kafka, or both with a comma")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "directory for the nodes' data")
	for _, kind := range loadKinds {
		flag.Func(kind.name, "numbers of "+kind.title+", with commas", func(text string) (err error) {
			o.sizes[kind.name], err = parseSizes(text)
			return err
		})
	}
	flag.Func("brokers", "numbers of simulated brokers, with commas", func(text string) (err error) {
		o.brokers, err = parseSizes(text)
		return err
	})
	flag.BoolVar(&o.limit, "metadata-limit", false, "create partitions until the metadata is full")
	flag.DurationVar(&o.rest, "rest", 10*time.Second, "pause between the creation and the idle phase")
	flag.DurationVar(&o.length, "length", 10*time.Second, "length of the idle phase, and of the busy one")
	flag.DurationVar(&o.timeout, "timeout", 30*time.Minute, "limit for the measurement of one size")
	flag.StringVar(&o.json, "json", "bin/size.json", "file to which the results are added")
	flag.StringVar(&o.page, "page", "", "Markdown page to write, with its plot beside it")
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "size:", err)
		os.Exit(1)
	}
}

// parseSizes parses positive numbers that are separated by commas.
func parseSizes(text string) (sizes []int, _ error) {
	for word := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(word)
		if err != nil || n <= 0 {
			return nil, fmt.Errorf("%q is not a positive number", word)
		}
		sizes = append(sizes, n)
	}
	return sizes, nil
}

// run saves each result at once, because a later size may be too large for the machine.
func (o *options) run(ctx context.Context) error {
	r, err := readReport(o.json)
	if err != nil {
		return err
	}
	for system := range strings.SplitSeq(o.systems, ",") {
		if err := o.measureSystem(ctx, system, r); err != nil {
			return err
		}
	}
	for _, brokers := range o.brokers {
		s, err := simulate(ctx, brokers)
		if err != nil {
			return fmt.Errorf("%d simulated brokers: %w", brokers, err)
		}
		fmt.Printf("%+v\n", s)
		r.addSimulation(s)
		if err := r.save(o.json, o.page); err != nil {
			return err
		}
	}
	if o.limit {
		r.MetadataLimit, err = o.measureMetadataLimit(ctx)
		if err != nil {
			return fmt.Errorf("limit of the metadata: %w", err)
		}
		fmt.Printf("%+v\n", *r.MetadataLimit)
	}
	return r.save(o.json, o.page)
}

// measureSystem measures all loads at all their sizes.
func (o *options) measureSystem(ctx context.Context, system string, r *report) error {
	for _, kind := range loadKinds {
		for _, size := range o.sizes[kind.name] {
			fmt.Printf("%s, %d %s\n", system, size, kind.title)
			m, err := o.measure(ctx, system, kind, size)
			if err != nil {
				return fmt.Errorf("%s, %d %s: %w", system, size, kind.title, err)
			}
			r.addMeasurement(m)
			if err := r.save(o.json, o.page); err != nil {
				return err
			}
		}
	}
	return nil
}
