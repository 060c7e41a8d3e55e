package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"time"
)

// The files of the record, from the root of the repository.
const (
	recordFile = "docs/evaluate/search.txt"
	plotFile   = "docs/evaluate/search.svg"
)

const usage = `usage: go run ./sim/explore run TIME, where TIME is such as 90s, 30m or 2h
       go run ./sim/explore add COMMIT RESULTS.json [FLAGS OF THE SWEEP]
       go run ./sim/explore gate
       go run ./sim/explore plot`

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	// Ctrl-C also reaches the sweep, which then writes its results.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	switch {
	case len(args) == 1 && args[0] == "gate":
		return runGate(ctx)
	case len(args) == 2 && args[0] == "run":
		length, err := time.ParseDuration(args[1])
		if err != nil || length <= 0 {
			break
		}
		return explore(ctx, length)
	case len(args) >= 3 && args[0] == "add":
		results, err := readResults(args[2])
		if err != nil {
			return err
		}
		return appendLine(newLine(time.Now(), args[1], results, args[3:]))
	case len(args) == 1 && args[0] == "plot":
		return writePlot()
	}
	return errors.New(usage)
}
