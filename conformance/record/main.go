// Command record starts Apache Kafka, plays the scripts of package oracle against it, and prints where
// Kafka's responses differ from those in the scripts. With -rewrite it stores the new responses. At the
// end it prints which versions and errors of each request the scripts cover.
//
//	go run ./conformance/record [-rewrite] [-only text] [-table] [-dir directory]
//
// The exit code is 1 if a response differs, and 2 if a script could not be played.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"odradek/conformance"
)

func main() {
	var r recorder
	flag.StringVar(&r.dir, "dir", "conformance/testdata", "directory with the scripts")
	flag.StringVar(&r.only, "only", "", "play only scripts whose path contains this")
	flag.BoolVar(&r.rewrite, "rewrite", false, "store Kafka's responses in the scripts")
	table := flag.Bool("table", false, "only print which versions and errors the scripts cover; does not start Kafka")
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := 0
	if !*table {
		code = r.record(ctx)
	}
	cancel()
	if err := printTable(r.dir); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 2
	}
	os.Exit(code)
}

func printTable(dir string) error {
	c, err := conformance.CoverageOf(dir)
	if err == nil {
		fmt.Print(c)
	}
	return err
}
