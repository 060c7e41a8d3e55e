package main

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

var testFunction = regexp.MustCompile(`(?m)^func (Test\w*)\(t `)

// propertyTests returns, for each package of the main module, the tests in its files that use rapid.
func propertyTests() (map[string][]string, error) {
	files, err := exec.Command("git", "grep", "-lE", `rapid\.(Make)?Check\(`, "--",
		"*_test.go", ":!streams", ":!deploy").Output()
	if err != nil {
		return nil, fmt.Errorf("git cannot find the property tests: %w", err)
	}
	tests := map[string][]string{}
	for file := range strings.FieldsSeq(string(files)) {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		dir := "./" + path.Dir(file)
		for _, match := range testFunction.FindAllStringSubmatch(string(text), -1) {
			tests[dir] = append(tests[dir], match[1])
		}
	}
	return tests, nil
}

// runProperties runs the property tests of one package after the other, with random seeds, until the time is over.
// It returns the commands that repeat the failures.
func runProperties(ctx context.Context, length time.Duration) (failures []string) {
	tests, err := propertyTests()
	if err != nil {
		return []string{err.Error()}
	}
	dirs := slices.Sorted(maps.Keys(tests))
	end := time.Now().Add(length)
	for i := rand.IntN(len(dirs)); time.Now().Before(end) && ctx.Err() == nil; i++ {
		dir := dirs[i%len(dirs)]
		seed := fmt.Sprintf("RAPID_SEED=%d", 1+rand.Int64N(1e15))
		names := "^(" + strings.Join(tests[dir], "|") + ")$"
		process := exec.Command("go", "test", "-vet=off", "-count=1", dir, "-run", names)
		process.Env, process.Stdout, process.Stderr = append(os.Environ(), seed), os.Stdout, os.Stderr
		fmt.Println(time.Now().Format(time.TimeOnly), "property tests of", dir, "with", seed)
		err := process.Run()
		if err != nil && ctx.Err() == nil {
			failures = append(failures, fmt.Sprintf("%s go test %s -run '%s'", seed, dir, names))
		}
	}
	return failures
}
