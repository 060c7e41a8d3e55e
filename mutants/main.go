package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"
	"time"
)

const usage = `Usage, in the root of the repository:

  go run ./mutants [FLAGS] [NAME...]     try these mutants or directories of mutants; default: all
  go run ./mutants survey [FLAGS] [NAME...]
                                         run the same seeds with each, and say why the missed ones were missed
  go run ./mutants list [NAME...]        print their names
  go run ./mutants go NAME ARGUMENT...   run go build, go run or go test with a mutant
  go run ./mutants save NAME             write the changes in the work tree to the patch of a mutant

A name is the path of a patch below mutants, such as partition/high_watermark_below_min_isr.

Flags:
`

// options holds the flags.
type options struct {
	finders     string // first, all or tests
	writeSeeds  bool
	writeTable  bool
	jobs, seeds int
	timeout     time.Duration

	// For a survey:
	cpu            time.Duration
	firstSeed      uint64
	simulatorFlags string
}

func main() {
	var o options
	flag.StringVar(&o.finders, "by", "first", "which of the finders in a header to run: first, all or tests")
	flag.BoolVar(&o.writeSeeds, "write-seeds", false, "write the seed that finds a mutant to its patch")
	flag.BoolVar(&o.writeTable, "write-table", false, "write the results to "+tableFile)
	flag.IntVar(&o.jobs, "jobs", runtime.GOMAXPROCS(0), "number of mutants that are tried at the same time")
	flag.IntVar(&o.seeds, "seeds", 200, "number of seeds that the simulator gets for a mutant")
	flag.DurationVar(&o.timeout, "timeout", 15*time.Minute, "time limit for one test or search for a seed")
	flag.DurationVar(&o.cpu, "cpu", 2*time.Minute, "survey: CPU time of the seeds that each mutant gets")
	flag.Uint64Var(&o.firstSeed, "from", 0, "survey: the first seed")
	flag.StringVar(&o.simulatorFlags, "with", "", "survey: flags of odradek sim, such as '--tiered --groups'")
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	args := flag.Args()
	if flag.Arg(0) == "survey" {
		_ = flag.CommandLine.Parse(args[1:]) // it exits after an error
		args = append([]string{"survey"}, flag.Args()...)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := dispatch(ctx, o, args)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func dispatch(ctx context.Context, o options, args []string) error {
	command := ""
	if len(args) > 0 {
		command = args[0]
	}
	switch {
	case command == "list":
		return list(args[1:])
	case command == "go" && len(args) >= 3:
		return runGo(ctx, args[1], args[2], args[3:])
	case command == "save" && len(args) == 2:
		return save(args[1])
	case command == toolexecCommand && len(args) >= 3:
		return runTool(args[1], args[2], args[3:])
	case command == "go", command == "save":
		return errors.New("wrong number of arguments: see -help")
	case o.jobs < 1, !slices.Contains([]string{"first", "all", "tests"}, o.finders):
		return errors.New("wrong value of -jobs or -by: see -help")
	case o.writeTable && o.simulatorFlags != "":
		return errors.New("the table is about default seeds: remove -with or -write-table")
	case command == "survey":
		return runSurvey(ctx, o, args[1:], os.Stdout)
	}
	return run(ctx, o, args, os.Stdout)
}

func list(names []string) error {
	all, err := loadMutants(names)
	for _, m := range all {
		fmt.Println(m.name)
	}
	return err
}
