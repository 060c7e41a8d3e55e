package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

// options are the flags.
type options struct {
	binary, dir string
	length      time.Duration
	rate        int
}

func main() {
	var o options
	flag.StringVar(&o.binary, "binary", "bin/odradek", "the program of the nodes")
	flag.StringVar(&o.dir, "dir", "bin/soak", "directory for the samples, the plot and the nodes")
	flag.DurationVar(&o.length, "for", 2*time.Hour, "length of the run")
	flag.IntVar(&o.rate, "rate", 200, "records per second, of all workloads of torture together")
	flag.Parse()
	var err error
	switch command := flag.Arg(0); {
	case flag.NArg() == 1 && command == "run":
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		err = run(ctx, o)
		stop()
		err = errors.Join(err, report(o.dir))
	case flag.NArg() == 1 && command == "report":
		err = report(o.dir)
	default:
		err = errors.New("usage: soak [flags] run|report")
	}
	if err != nil {
		log.Fatal(err)
	}
}

// report writes the plot of the samples in dir, and prints their verdict.
func report(dir string) error {
	r, err := readSamples(filepath.Join(dir, samplesFile))
	if err != nil {
		return err
	}
	path := filepath.Join(dir, plotFile)
	if err := os.WriteFile(path, []byte(plot(r)), 0o644); err != nil {
		return err
	}
	fmt.Printf("%s\nThe plot is in %s.\n%s\n", table(r), path, summary(r))
	if err := checkRecording(r); err != nil {
		return fmt.Errorf("the soak has failed:\n%w", err)
	}
	fmt.Println("All measures have levelled off.")
	return nil
}
