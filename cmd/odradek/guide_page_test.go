package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// page is a document whose commands are tested.
type page struct {
	path  string
	lines []string
}

// example is a command of a page, and the output that the page shows:
//
//	$ command, which may continue \
//	    in further lines
//	output
type example struct {
	command  string
	indent   string
	from, to int // the lines of the output
}

// repository is the root of the repository, relative to this package.
const repository = "../.."

func readPage(name string) (*page, error) {
	path := filepath.Join(repository, name)
	text, err := os.ReadFile(path)
	return &page{path, strings.Split(string(text), "\n")}, err
}

var commandLine = regexp.MustCompile(`^( {4,})\$ (.*)`)

func (p *page) examples() (all []example) {
	for i, line := range p.lines {
		match := commandLine.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		x := example{command: match[2], indent: match[1], from: i + 1}
		for ; strings.HasSuffix(x.command, `\`); x.from++ {
			x.command += "\n" + p.lines[x.from]
		}
		x.to = p.endOfBlock(x.from, x.indent)
		all = append(all, x)
	}
	return all
}

// endOfBlock returns the end of the indented lines from start on, or the next command among them.
func (p *page) endOfBlock(start int, indent string) (end int) {
	end = start
	for i := start; i < len(p.lines) && !commandLine.MatchString(p.lines[i]); i++ {
		if strings.HasPrefix(p.lines[i], indent) {
			end = i + 1
		} else if p.lines[i] != "" {
			break
		}
	}
	return end
}

// text returns lines without their indentation.
func (p *page) text(from, to int, indent string) (text string) {
	for _, line := range p.lines[from:to] {
		text += strings.TrimPrefix(line, indent) + "\n"
	}
	return text
}

// block returns the indented block whose first line begins with prefix; "" if there is none.
func (p *page) block(prefix string) string {
	const indent = "    "
	from := slices.IndexFunc(p.lines, func(line string) bool { return strings.HasPrefix(line, indent+prefix) })
	if from < 0 {
		return ""
	}
	return p.text(from, p.endOfBlock(from, indent), indent)
}

// replaceOutput writes the page with another output of an example. Long lines are shortened.
func (p *page) replaceOutput(x example, output string) error {
	const width = 100
	var lines []string
	for line := range strings.Lines(output) {
		line = strings.TrimRight(x.indent+line, " \n")
		if len(line) > width {
			line = line[:strings.LastIndexByte(line[:width-3], ' ')] + " ..."
		}
		lines = append(lines, line)
	}
	p.lines = slices.Replace(p.lines, x.from, x.to, lines...)
	return os.WriteFile(p.path, []byte(strings.Join(p.lines, "\n")), 0o644)
}

// variable matches what differs from run to run: ids, hashes, numbers with their units, and roles after an election.
var variable = regexp.MustCompile(`[\w-]{22}|\b[0-9a-f]{16}\b|\b\d[\w.µ]*|\b(leader|follower)\b`)

// isShown reports whether output is what a page shows. In shown "..." stands for any text, and all white space is
// alike. If anyNumbers is true, numbers and ids may differ.
func isShown(output, shown string, anyNumbers bool) bool {
	normal := func(text string) string {
		if anyNumbers {
			text = variable.ReplaceAllString(text, "N")
		}
		return strings.Join(strings.Fields(text), " ")
	}
	var parts []string
	for part := range strings.SplitSeq(shown, "...") {
		parts = append(parts, regexp.QuoteMeta(normal(part)))
	}
	return regexp.MustCompile("^" + strings.Join(parts, ".*") + "$").MatchString(normal(output))
}

func TestOutputIsComparedWithThatOfAPage(t *testing.T) {
	const output = "seed 71: ok, hash f156332e480f2f22\n  3 brokers\n  all held\n"
	for _, c := range []struct {
		shown            string
		anyNumbers, want bool
	}{
		{output, false, true},
		{"seed 71: ok, ...\n...\nall held\n", false, true},
		{"seed 71: ok, ...\n3 brokers\n", false, false},
		{"seed 71: ok, hash 0000000000000000\n5 brokers\nall held\n", false, false},
		{"seed 71: ok, hash 0000000000000000\n5 brokers\nall held\n", true, true},
		{"seed 71: wrong, hash 0000000000000000\n...\n", true, false},
	} {
		if isShown(output, c.shown, c.anyNumbers) != c.want {
			t.Errorf("%q, any numbers: %v: want %v", c.shown, c.anyNumbers, c.want)
		}
	}
}
