package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

// seedTimeout is the time after which a run with a mutant counts as hanging.
const seedTimeout = 5 * time.Minute

// survey runs the same seeds with each mutant until one fails. Its results are those of plain sweeps, but it
// takes a fraction of their time:
//
//	a seed without mutants --> the mutants that it reaches --> pools --> the same trace hash: none has an effect
//	                                                             ^-----> another one: try both halves of the pool
//
// A mutant is found only by a run in which no other one is on.
type survey struct {
	options
	binary   string // has all mutants that can have a switch
	subjects []*subject
	out      io.Writer
}

// subject is a mutant in a survey.
type subject struct {
	*mutant
	number    int      // of its switch
	functions []string // that it changes; nil: it has no switch
	ownBinary string   // if it has no switch
	isOutside bool     // the simulator does not contain its package

	reached, changed int    // seeds that have run its code; those of them with another trace hash
	finding          string // of the seed that has failed
	seed             uint64 // the last one
	err              error  // a run has ended without a result
}

func (s *subject) isOpen() bool { return s.finding == "" && s.err == nil && !s.isOutside }

// seedReport is the output of the simulator for one seed. See report in seeds/report.go.
type seedReport struct {
	Hash    uint64
	Finding string
	Reached []int
	cpu     time.Duration
}

// build builds the programs for some mutants, in a directory.
func (s *survey) build(ctx context.Context, all []*mutant, dir string) error {
	packages, err := exec.CommandContext(ctx, "go", "list", "-deps", "./"+simulator.dir).Output()
	if err != nil {
		return fmt.Errorf("listing the packages of the simulator: %w", err)
	}
	files := switchedFiles{}
	for i, m := range all {
		x := &subject{mutant: m, number: i}
		s.subjects = append(s.subjects, x)
		x.isOutside = !strings.Contains(string(packages), "odradek/"+path.Dir(m.patch[0].OldName)+"\n")
		if x.isOutside {
			continue
		}
		x.functions, err = files.add(m.patch, i)
		if err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
	}
	buildWith := func(p program, c changes) (string, error) {
		own, err := os.MkdirTemp(dir, "build")
		if err != nil {
			return "", err
		}
		return p.build(ctx, c, own, dir)
	}
	fmt.Fprintln(s.out, "building the simulator with switches")
	s.binary, err = buildWith(program{dir: simulator.dir, isOptimized: true}, files)
	if err != nil {
		return err
	}
	for _, x := range s.subjects {
		if x.isOutside || x.functions != nil {
			continue
		}
		fmt.Fprintf(s.out, "building the simulator with %s, which cannot have a switch\n", x.name)
		x.ownBinary, err = buildWith(simulator, x.patch)
		if err != nil {
			return err
		}
	}
	return nil
}

// run runs seeds until all mutants are found, or the seeds have used the CPU time of one mutant.
func (s *survey) run(ctx context.Context) error {
	var used time.Duration
	for seed := s.firstSeed; used < s.cpu && slices.ContainsFunc(s.subjects, (*subject).isOpen); seed++ {
		clean, err := s.runSeed(ctx, seed, nil)
		if err != nil {
			return fmt.Errorf("seed %d without a mutant: %w", seed, err)
		}
		if clean.Finding != "" {
			fmt.Fprintf(s.out, "seed %d fails without a mutant, and is left out: %s\n", seed, clean.Finding)
			continue
		}
		if err := s.trySeed(ctx, seed, clean); err != nil {
			return err
		}
		used += clean.cpu
		if (seed-s.firstSeed)%10 == 9 {
			fmt.Fprintf(s.out, "after seed %d and %.0f of %.0f CPU seconds for each mutant, %d are not found\n",
				seed, used.Seconds(), s.cpu.Seconds(), len(s.open()))
		}
	}
	return nil
}

// open returns the mutants that need more seeds.
func (s *survey) open() []*subject {
	return slices.DeleteFunc(slices.Clone(s.subjects), func(x *subject) bool { return !x.isOpen() })
}

// trySeed tries a seed with all open mutants that it reaches.
func (s *survey) trySeed(ctx context.Context, seed uint64, clean seedReport) error {
	var reached []*subject
	for _, x := range s.open() {
		x.cpu, x.seed = x.cpu+clean.cpu, seed
		if x.functions == nil || slices.Contains(clean.Reached, x.number) {
			reached = append(reached, x)
			x.reached++
		}
	}
	var g errgroup.Group
	g.SetLimit(s.jobs)
	for _, pool := range pools(reached) {
		g.Go(func() error {
			s.tryPool(ctx, seed, clean, pool)
			return context.Cause(ctx)
		})
	}
	err := g.Wait()
	for _, x := range reached {
		if !x.isOpen() {
			fmt.Fprintf(s.out, "%s: %s\n", x.name, x.result())
		}
	}
	return err
}

// pools divides mutants into sets that probably leave a trace as it is. No two mutants in a set change the same
// function, because only one of them would run.
func pools(all []*subject) (sets [][]*subject) {
	const maxChance = 0.5
	chanceOf := func(x *subject) float64 { return (float64(x.changed) + 0.3) / float64(x.reached) }
	slices.SortStableFunc(all, func(a, b *subject) int { return cmp.Compare(chanceOf(a), chanceOf(b)) })
	var chances []float64
	for _, x := range all {
		overlaps := func(y *subject) bool {
			return x.functions == nil || y.functions == nil ||
				slices.ContainsFunc(x.functions, func(f string) bool { return slices.Contains(y.functions, f) })
		}
		i := 0
		for i < len(sets) && (chances[i]+chanceOf(x) > maxChance || slices.ContainsFunc(sets[i], overlaps)) {
			i++
		}
		if i == len(sets) {
			sets, chances = append(sets, nil), append(chances, 0)
		}
		sets[i], chances[i] = append(sets[i], x), chances[i]+chanceOf(x)
	}
	return sets
}

// tryPool notes which mutants of a pool change the trace of a seed, and which make it fail.
func (s *survey) tryPool(ctx context.Context, seed uint64, clean seedReport, pool []*subject) {
	r, err := s.runSeed(ctx, seed, pool)
	switch {
	case ctx.Err() != nil, err == nil && r.Hash == clean.Hash && r.Finding == "":
	case len(pool) == 1:
		pool[0].changed++
		pool[0].finding, pool[0].err = r.Finding, err
	default:
		s.tryPool(ctx, seed, clean, pool[:len(pool)/2])
		s.tryPool(ctx, seed, clean, pool[len(pool)/2:])
	}
}

// runSeed runs a seed with some mutants.
func (s *survey) runSeed(ctx context.Context, seed uint64, on []*subject) (r seedReport, err error) {
	binary, args := s.binary, append(strings.Fields(s.simulatorFlags), "-report", "-seed", fmt.Sprint(seed))
	for _, x := range on {
		binary, args = cmp.Or(x.ownBinary, binary), append(args, "-on", strconv.Itoa(x.number))
	}
	ctx, cancel := context.WithTimeout(ctx, seedTimeout)
	defer cancel()
	c := exec.CommandContext(ctx, binary, args...)
	c.Env = append(os.Environ(), "GOMAXPROCS=1")
	output, err := c.CombinedOutput()
	if err != nil {
		firstLine, _, _ := strings.Cut(string(output), "\n")
		return r, fmt.Errorf("%w: %s", err, firstLine)
	}
	r.cpu = cpuTime(c)
	return r, json.Unmarshal(output, &r)
}

// result says how a mutant was found, or else how close the seeds came.
func (s *subject) result() string {
	switch {
	case s.finding != "":
		return fmt.Sprintf("seed %d: %s", s.seed, s.finding)
	case s.err != nil:
		return fmt.Sprintf("no result: seed %d: %v", s.seed, s.err)
	case s.isOutside:
		return "outside the simulator"
	case s.reached == 0:
		return "never reached"
	case s.changed == 0:
		return fmt.Sprintf("no effect: %d seeds reach it", s.reached)
	}
	return fmt.Sprintf("not noticed: it changes %d of the %d seeds that reach it", s.changed, s.reached)
}

// runSurvey surveys the mutants with these names, and prints a table. If it is interrupted, it prints the results
// so far.
func runSurvey(ctx context.Context, o options, names []string, out io.Writer) error {
	all, err := loadMutants(names)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	s := &survey{options: o, out: out}
	if err := s.build(ctx, all, dir); err != nil {
		return err
	}
	runErr := s.run(ctx)
	cells := map[string]cell{}
	for _, x := range s.subjects {
		fmt.Fprintf(out, "%-60s %6.1f  %s\n", x.name, x.cpu.Seconds(), x.result())
		cells[x.name] = cell{x.cpu, x.result()}
	}
	err = errors.Join(runErr, s.printTotals())
	if o.writeTable {
		err = errors.Join(err, updateTable(surveyColumn, cells))
	}
	return err
}

// keptAsideFile names the mutants for which the simulator is never tuned.
const keptAsideFile = patchDir + "/kept_aside.txt"

// printTotals prints how many mutants in the packages of the simulator were found.
func (s *survey) printTotals() error {
	text, err := os.ReadFile(keptAsideFile)
	if err != nil {
		return err
	}
	count := func(isCounted func(*subject) bool) string {
		found, all := 0, 0
		for _, x := range s.subjects {
			if !x.isOutside && isCounted(x) {
				all++
				if x.finding != "" {
					found++
				}
			}
		}
		return fmt.Sprintf("%d of %d", found, all)
	}
	isKeptAside := func(x *subject) bool { return strings.Contains(string(text), "\n"+x.name+"\n") }
	fmt.Fprintf(s.out, "%s found in the packages that the simulator runs; %s that are kept aside\n",
		count(func(*subject) bool { return true }), count(isKeptAside))
	return nil
}
