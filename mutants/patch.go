package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/bluekeyes/go-gitdiff/gitdiff"
)

// patch is a unified diff of existing Go files, with paths from the root of the repository.
type patch []*gitdiff.File

// readPatch returns the diff in a file, and the text before it.
func readPatch(file string) (p patch, header string, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, "", err
	}
	p, header, err = gitdiff.Parse(bytes.NewReader(text))
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", file, err)
	}
	if len(p) == 0 {
		return nil, "", fmt.Errorf("%s has no diff", file)
	}
	for _, f := range p {
		if f.OldName != f.NewName || filepath.Ext(f.OldName) != ".go" {
			return nil, "", fmt.Errorf("%s may only change existing Go files", file)
		}
	}
	return p, header, nil
}

// apply returns the patched content of the files, by their absolute paths.
func (p patch) apply() (map[string]string, error) {
	files := map[string]string{}
	for _, f := range p {
		name, err := filepath.Abs(f.OldName)
		if err != nil {
			return nil, err
		}
		if _, isPatched := files[name]; isPatched {
			return nil, fmt.Errorf("%s is patched twice", f.OldName)
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		files[name], err = applyHunks(string(text), f.TextFragments)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.OldName, err)
		}
	}
	return files, nil
}

// applyHunks returns a Go file with the changes of some hunks. All unchanged lines keep their numbers, because
// the export data of a package contains them (see compile_cache.go): removed lines become empty, and added code
// is put at the start of an existing line.
func applyHunks(text string, hunks []*gitdiff.TextFragment) (string, error) {
	lines := strings.SplitAfter(text, "\n")
	added := make([]string, len(lines))
	var original []string
	var indexOf []int // in lines, of each line of original
	for i, line := range lines {
		if !probeLine.MatchString(line) {
			original, indexOf = append(original, line), append(indexOf, i)
		}
	}
	for _, h := range hunks {
		h = withoutProbes(h)
		at, err := locate(h, original)
		if err != nil {
			return "", fmt.Errorf("the hunk at line %d %w", h.OldPosition, err)
		}
		for _, l := range h.Lines {
			switch l.Op {
			case gitdiff.OpAdd:
				added[indexOf[at]] += l.Line
				continue
			case gitdiff.OpDelete:
				lines[indexOf[at]] = "\n"
			}
			at++
		}
	}
	for i, code := range added {
		if code != "" {
			lines[i] = inOneLine(code) + lines[i]
		}
	}
	return strings.Join(lines, ""), nil
}

// probeLine matches the lines of a probe (node/probe) and of its import. Patches neither see nor change them, so that a
// new probe breaks no patch.
var probeLine = regexp.MustCompile(`^\s*(probe\.(When|Reach)\(|"odradek/node/probe"|"\w+: [^"%]+"\)\s*$)`)

// withoutProbes returns a hunk without the lines of probes.
func withoutProbes(h *gitdiff.TextFragment) *gitdiff.TextFragment {
	lines := slices.DeleteFunc(
		slices.Clone(h.Lines),
		func(l gitdiff.Line) bool { return probeLine.MatchString(l.Line) },
	)
	isChange := func(l gitdiff.Line) bool { return l.Op != gitdiff.OpContext }
	reversed := slices.Clone(lines)
	slices.Reverse(reversed)
	return &gitdiff.TextFragment{
		OldPosition: h.OldPosition, Lines: lines,
		LeadingContext:  int64(slices.IndexFunc(lines, isChange)),
		TrailingContext: int64(slices.IndexFunc(reversed, isChange)),
	}
}

// locate returns the index of the line at which a hunk begins. It ignores the hunk's line numbers and the amount of
// white space. If the context has changed, it ignores its outer lines, but not those next to the change.
func locate(h *gitdiff.TextFragment, lines []string) (int, error) {
	var old []string
	for _, l := range h.Lines {
		if l.Old() {
			old = append(old, l.Line)
		}
	}
	before, after := int(h.LeadingContext), int(h.TrailingContext)
	for context := max(before, after, 1); context > 0; context-- {
		skipped := max(before-context, 0)
		wanted := old[skipped : len(old)-max(after-context, 0)]
		var matches []int
		for i := range len(lines) - len(wanted) {
			if slices.EqualFunc(wanted, lines[i:i+len(wanted)], hasSameWords) {
				matches = append(matches, i)
			}
		}
		switch {
		case len(matches) == 1:
			return matches[0] - skipped, nil
		case len(matches) > 1:
			return 0, fmt.Errorf("matches in %d places", len(matches))
		}
	}
	return 0, errors.New("matches nowhere")
}

func hasSameWords(a, b string) bool { return slices.Equal(strings.Fields(a), strings.Fields(b)) }

// inOneLine returns Go code without comments and line breaks.
func inOneLine(code string) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, 0)
	var line strings.Builder
	for {
		_, kind, text := s.Scan()
		if kind == token.EOF {
			return line.String()
		}
		if kind.IsOperator() { // also a semicolon that stands for a line break
			text = kind.String()
		}
		line.WriteString(text + " ")
	}
}
