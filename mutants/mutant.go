package main

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"net/textproto"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	patchDir    = "mutants"
	patchSuffix = ".patch"
)

// mutant is a patch with its header. The header has a paragraph on what goes wrong, and then these fields:
//
//	Source:            where the bug happened
//	Simulator:         the flags of odradek sim with which a seed must find it, or "default"
//	Seed:              the seed that found it last, which is tried first; optional
//	Rule:              the rule of a model that the bug breaks; a seed must fail with this name; optional
//	Simulator-Misses:  instead of Simulator, why no seed has to find it
//	Test:              DIRECTORY TEST[/SUBTEST] [FLAG...], a test that must fail; any number of them
//	Test-Output:       a text that the failure of the tests must contain; optional
//
// Invariant: it has a finder, which is the simulator or a test.
type mutant struct {
	name           string // the path below patchDir, without patchSuffix
	patch          patch
	isSimulated    bool
	simulatorFlags []string
	seed           string
	rule           string
	tests          []test
	testOutput     string
	cpu            time.Duration // of its runs so far; a survey counts what its seeds cost without it
}

// test is a test of Go that finds a mutant.
type test struct {
	dir, name string
	flags     []string
}

func patchPath(name string) string { return path.Join(patchDir, name+patchSuffix) }

// loadMutants returns the mutants with these names or in these directories, or all if there is no name.
func loadMutants(names []string) ([]*mutant, error) {
	paths, _ := fs.Glob(os.DirFS(patchDir), "*/*"+patchSuffix) // the pattern is valid
	if len(paths) == 0 {
		return nil, errors.New("there are no patches: run this in the root of the repository")
	}
	if len(names) == 0 {
		names = []string{""}
	}
	var selected []string
	for _, name := range names {
		matches := slices.DeleteFunc(slices.Clone(paths), func(p string) bool {
			return name != "" && p != name+patchSuffix && path.Dir(p) != name
		})
		if len(matches) == 0 {
			return nil, fmt.Errorf("there is no mutant %q: see go run ./mutants list", name)
		}
		selected = append(selected, matches...)
	}
	slices.Sort(selected)
	var all []*mutant
	for _, p := range slices.Compact(selected) {
		m, err := loadMutant(strings.TrimSuffix(p, patchSuffix))
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

func loadMutant(name string) (*mutant, error) {
	p, header, err := readPatch(patchPath(name))
	if err != nil {
		return nil, err
	}
	m := &mutant{name: name, patch: p}
	if err := m.parseHeader(header); err != nil {
		return nil, fmt.Errorf("%s: %w", patchPath(name), err)
	}
	return m, nil
}

var headerFields = []string{"Source", "Simulator", "Seed", "Rule", "Simulator-Misses", "Test", "Test-Output"}

func (m *mutant) parseHeader(header string) error {
	_, text, _ := strings.Cut(header, "\n\n")
	fields, err := textproto.NewReader(bufio.NewReader(strings.NewReader(text + "\n"))).ReadMIMEHeader()
	if err != nil {
		return err
	}
	for key := range fields {
		if !slices.Contains(headerFields, key) {
			return fmt.Errorf("the field %s is none of %v", key, headerFields)
		}
	}
	flags := fields.Get("Simulator")
	m.isSimulated, m.seed, m.testOutput = flags != "", fields.Get("Seed"), fields.Get("Test-Output")
	m.rule = fields.Get("Rule")
	if flags != "default" {
		m.simulatorFlags = strings.Fields(flags)
	}
	for _, line := range fields.Values("Test") {
		words := strings.Fields(line)
		if len(words) < 2 {
			return fmt.Errorf("%q is not of the form DIRECTORY TEST [FLAG...]", line)
		}
		m.tests = append(m.tests, test{words[0], words[1], words[2:]})
	}
	switch {
	case fields.Get("Source") == "":
		return errors.New("the header needs a description, an empty line, and the field Source")
	case m.isSimulated == (fields.Get("Simulator-Misses") != ""):
		return errors.New("the header needs either Simulator or Simulator-Misses")
	case !m.isSimulated && len(m.tests) == 0:
		return errors.New("the header needs a Test, because the simulator misses the bug")
	}
	return nil
}

var (
	simulatorField = regexp.MustCompile(`(?m)^Simulator:.*\n`)
	seedField      = regexp.MustCompile(`(?m)^Seed:.*\n`)
)

// writeSeed sets the field Seed in the mutant's file.
func (m *mutant) writeSeed(seed string) error {
	text, err := os.ReadFile(patchPath(m.name))
	if err != nil {
		return err
	}
	text = seedField.ReplaceAll(text, nil)
	text = simulatorField.ReplaceAll(text, []byte("${0}Seed: "+seed+"\n"))
	return os.WriteFile(patchPath(m.name), text, 0o666)
}
