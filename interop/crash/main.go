package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"sync/atomic"
	"syscall"

	"odradek/internal/fusedisk"
	"odradek/internal/ports"
)

const usage = `usage, in the top directory of the repository: go run ./interop/crash [FLAGS] COMMAND [SCRIPT...]

  run      checks the crash states of the scripts
  places   checks that the scripts reach each place that syncs, renames or deletes
  prove    checks that each sync is missed if it is removed, or moved before its write

`

// tool has the flags, and what all checks share.
type tool struct {
	binary, failures, only string
	mixtures, again, tries int
	seed                   uint64

	scratch string
	addrs   chan []string // one set for each check that may run at the same time
	checked atomic.Int64
}

func main() {
	t := &tool{}
	flag.StringVar(&t.binary, "binary", "bin/odradek", "the program for run; the other commands build their own")
	flag.StringVar(&t.failures, "failures", "bin/crash", "the directory for states that violate a promise")
	flag.StringVar(&t.only, "only", "", "prove: only the places whose names match this regular expression")
	flag.IntVar(&t.mixtures, "mixtures", 8, "states at each sync that keep a part of what is pending")
	flag.IntVar(&t.again, "again", 2, "run: states of each script whose start is crashed again")
	flag.IntVar(&t.tries, "tries", 300, "prove: the most states for each removed or moved sync")
	flag.Uint64Var(&t.seed, "seed", 1, "selects the mixtures")
	flag.DurationVar(&timeout, "timeout", timeout, "limit of a step of a script, and of the check of a state")
	parallel := flag.Int("parallel", 4*runtime.NumCPU(), "checks at the same time")
	mayNotMount := flag.Bool("skip-without-fuse", false, "succeed if FUSE cannot be mounted")
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	commands := map[string]func(context.Context, []*script) error{
		"run": t.runScripts, "places": t.checkPlaces, "prove": t.prove,
	}
	if commands[flag.Arg(0)] == nil || *parallel < 1 {
		flag.Usage()
		os.Exit(2)
	}
	err := t.run(commands[flag.Arg(0)], flag.Args()[1:], *parallel)
	if errors.Is(err, fusedisk.ErrCannotMount) && *mayNotMount {
		fmt.Println("SKIPPED:", err)
	} else if err != nil {
		fmt.Fprintln(os.Stderr, "crash:", err)
		os.Exit(1)
	}
}

func (t *tool) run(command func(context.Context, []*script) error, names []string, parallel int) (err error) {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	scripts, err := selectScripts(names)
	if err != nil {
		return err
	}
	t.addrs = make(chan []string, parallel)
	for range parallel {
		addrs, err := ports.ReserveAddrs(2 * maxNodes)
		if err != nil {
			return err
		}
		t.addrs <- addrs
	}
	t.scratch, err = os.MkdirTemp("/dev/shm", "odradek-crash-") // syncs cost nothing there
	if err != nil {
		t.scratch, err = os.MkdirTemp("", "odradek-crash-")
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(t.scratch)) }()
	disk, err := fusedisk.Mount(t.scratch, fusedisk.Options{}) // fail before anything is built
	if err != nil {
		return err
	}
	if err := disk.Unmount(); err != nil {
		return err
	}
	return command(ctx, scripts)
}

func selectScripts(names []string) (selected []*script, _ error) {
	for _, name := range names {
		i := slices.IndexFunc(allScripts, func(s *script) bool { return s.name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no script %q: see interop/crash/scripts.go", name)
		}
		selected = append(selected, allScripts[i])
	}
	if len(names) == 0 {
		return allScripts, nil
	}
	return selected, nil
}

// buildMarked builds the program that marks its places, and uses it from now on.
func (t *tool) buildMarked(ctx context.Context) ([]place, error) {
	places, overlay, err := writeOverlay(t.scratch)
	if err != nil {
		return nil, err
	}
	t.binary = filepath.Join("bin", "odradek-marked")
	output, err := exec.CommandContext(ctx, "go", "build", "-overlay", overlay, "-o", t.binary, "./cmd/odradek").
		CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("build with marks: %w\n%s", err, output)
	}
	return places, nil
}
