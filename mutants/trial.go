package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// simulator is the program that runs seeds.
var simulator = program{dir: patchDir + "/seeds"}

// trials tries mutants. Its methods may be called concurrently.
type trials struct {
	options
	dir string // for temporary files

	// What is done without a mutant is done once.
	cleanBuilds onceByKey[program]
	cleanRuns   onceByKey[string]
}

// try returns what has found a mutant, or an error if it was not found.
func (t *trials) try(ctx context.Context, m *mutant) (string, error) {
	var finders []func() (string, error)
	if m.isSimulated && t.finders != "tests" {
		finders = append(finders, func() (string, error) { return t.simulate(ctx, m) })
	}
	for _, x := range m.tests {
		finders = append(finders, func() (string, error) { return x.name, t.test(ctx, m, x) })
	}
	if t.finders == "first" {
		finders = finders[:1]
	}
	var findings []string
	for _, find := range finders {
		finding, err := find()
		if err != nil {
			return "", err
		}
		findings = append(findings, finding)
	}
	return strings.Join(findings, "; "), nil
}

// failedSeed is the output of the simulator. See failure in seeds/main.go.
type failedSeed struct {
	Seed, Finding string
}

// simulate searches for a run that fails with the mutant and passes without it, and describes its failure.
func (t *trials) simulate(ctx context.Context, m *mutant) (string, error) {
	flags := slices.Concat(m.simulatorFlags, []string{"-seed=" + m.seed, "-seeds=" + strconv.Itoa(t.seeds)})
	output, err := t.runMutated(ctx, simulator, m, append(flags, "-rule="+m.rule))
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, output)
	}
	if len(output) == 0 {
		return "", fmt.Errorf("%d seeds pass", t.seeds)
	}
	var f failedSeed
	if err := json.Unmarshal([]byte(output), &f); err != nil {
		return "", fmt.Errorf("%w\n%s", err, output)
	}
	output, err = t.runClean(ctx, simulator, slices.Concat(m.simulatorFlags, []string{"-seed", f.Seed}))
	if err != nil || len(output) > 0 {
		return "", errors.Join(errors.New("the run also fails without the mutant"), err, errors.New(output))
	}
	if t.writeSeeds {
		err = m.writeSeed(f.Seed)
	}
	return fmt.Sprintf("seed %s: %s", f.Seed, f.Finding), err
}

// testFailure matches the output of a test that has failed, but not of one that was killed or ran out of memory.
var testFailure = regexp.MustCompile(`(?m)^(--- FAIL|panic): `)

// failedCase matches the flag with which rapid repeats the case that has failed.
var failedCase = regexp.MustCompile(`-rapid\.seed=\d+`)

// test returns nil if a test fails with the mutant and passes without it.
func (t *trials) test(ctx context.Context, m *mutant, x test) error {
	p := program{dir: x.dir, isTest: true}
	pattern := "^" + strings.ReplaceAll(x.name, "/", "$/^") + "$"
	flags := append([]string{"-test.failfast", "-test.run=" + pattern}, x.flags...)
	output, err := t.runMutated(ctx, p, m, flags)
	_, hasExited := errors.AsType[failedExit](err)
	switch {
	case err == nil:
		return fmt.Errorf("%s passes", x.name)
	case !hasExited || !testFailure.MatchString(output):
		return fmt.Errorf("%s: %w\n%s", x.name, err, output)
	case !strings.Contains(output, m.testOutput):
		return fmt.Errorf("%s fails without %q\n%s", x.name, m.testOutput, output)
	}
	if seed := failedCase.FindString(output); seed != "" {
		flags = append(flags, seed, "-rapid.checks=1") // thousands of cases that pass would take minutes
	}
	if output, err := t.runClean(ctx, p, flags); err != nil {
		return fmt.Errorf("%s also fails without the mutant: %w\n%s", x.name, err, output)
	}
	return nil
}

// runMutated builds a program with a mutant, and runs it.
func (t *trials) runMutated(ctx context.Context, p program, m *mutant, args []string) (string, error) {
	if _, err := t.buildClean(ctx, p); err != nil { // so that parallel builds do not compile the same packages
		return "", err
	}
	dir, err := os.MkdirTemp(t.dir, "mutated")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	binary, err := p.build(ctx, m.patch, dir, t.dir)
	if err != nil {
		return "", err
	}
	output, cpu, err := t.execute(ctx, p, binary, args)
	m.cpu += cpu
	return output, err
}

// runClean runs a program without a mutant.
func (t *trials) runClean(ctx context.Context, p program, args []string) (string, error) {
	return t.cleanRuns.do(fmt.Sprint(p, args), func() (string, error) {
		binary, err := t.buildClean(ctx, p)
		if err != nil {
			return "", err
		}
		output, _, err := t.execute(ctx, p, binary, args)
		return output, err
	})
}

func (t *trials) buildClean(ctx context.Context, p program) (binary string, err error) {
	return t.cleanBuilds.do(p, func() (string, error) {
		dir, err := os.MkdirTemp(t.dir, "clean")
		if err != nil {
			return "", err
		}
		return p.build(ctx, patch{}, dir, t.dir)
	})
}

// failedExit is the error of a program that has ended by itself, with an exit code other than 0.
type failedExit struct{ error }

// execute runs the binary of a program, and returns its output and CPU time.
func (t *trials) execute(ctx context.Context, p program, binary string, args []string) (string, time.Duration, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, t.timeout, fmt.Errorf("no result after %v", t.timeout))
	defer cancel()
	c := exec.CommandContext(ctx, binary, args...)
	c.Dir, c.Env = p.dir, append(os.Environ(), "RAPID_SHRINKTIME=0s")
	output, err := c.CombinedOutput()
	switch {
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	case err != nil && c.ProcessState != nil && c.ProcessState.Exited():
		err = failedExit{err}
	}
	return string(bytes.TrimSpace(output)), cpuTime(c), err
}

// cpuTime returns the CPU time of a command that has ended, or has failed to start.
func cpuTime(c *exec.Cmd) time.Duration {
	if c.ProcessState == nil {
		return 0
	}
	return c.ProcessState.UserTime() + c.ProcessState.SystemTime()
}

// onceByKey is sync.OnceValues for each key.
type onceByKey[K comparable] struct{ results sync.Map }

func (o *onceByKey[K]) do(key K, f func() (string, error)) (string, error) {
	result, _ := o.results.LoadOrStore(key, sync.OnceValues(f))
	return result.(func() (string, error))()
}
