package conformance

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Script is a file with requests and Kafka's responses.
type Script struct {
	Name    string            // path of the file
	Config  map[string]string // properties that the broker needs
	Fresh   bool              // it needs a broker that no other script has used
	Nodes   int               // size of the cluster that it needs; 0: a single broker
	entries []entry
}

type entryKind int

const (
	commentEntry entryKind = iota // a comment, an empty line, or a directive for the whole script
	requestEntry
	connEntry
	saveEntry
	untilEntry
	repeatEntry // @repeat: send the next request several times
	laterEntry  // @later: send the next request without reading the response
	awaitEntry  // @await: read the response to such a request
	nodeEntry   // @at, @stop, @kill or @start
	sleepEntry
	logEntry // @log: read a whole partition
)

// entry is a part of a script: a line, or a request with its responses.
type entry struct {
	kind entryKind
	line int      // the line where it begins, from 1
	text []string // its lines, without the responses
	arg  string   // argument of a directive

	kafkaResponse []string // nil before the first recording
	reason        []string // why Odradek's response is different; empty if it is not
	ownResponse   []string // Odradek's response, if it is different
}

// Load reads a script.
func Load(path string) (*Script, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("load script: %w", err)
	}
	return Parse(path, string(text))
}

// LoadAll reads all scripts in the subdirectories of dir, sorted by path.
func LoadAll(dir string) ([]*Script, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*", "*.txt"))
	if err != nil {
		return nil, fmt.Errorf("list scripts: %w", err)
	}
	slices.Sort(paths)
	var all []*Script
	for _, path := range paths {
		s, err := Load(path)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// hasResponse reports whether responses follow this entry.
func (e entry) hasResponse() bool {
	return e.kind == requestEntry || e.kind == awaitEntry || e.kind == logEntry
}

// exchanges returns all requests with their responses, including those whose response follows an
// @await.
func (s *Script) exchanges() (out []entry) {
	name, sent := "", map[string]entry{}
	for _, e := range s.entries {
		switch {
		case e.kind == laterEntry:
			name = e.arg
		case e.kind == requestEntry && name != "":
			sent[name], name = e, ""
		case e.kind == awaitEntry:
			if of, ok := sent[e.arg]; ok {
				e.kind, e.text = requestEntry, of.text
				out = append(out, e)
			}
		case e.kind == requestEntry:
			out = append(out, e)
		}
	}
	return out
}

// String returns the text of the file.
func (s *Script) String() string {
	var b strings.Builder
	for _, e := range s.entries {
		e.write(&b)
	}
	return b.String()
}

func (e entry) write(b *strings.Builder) {
	section := func(prefix string, lines []string) {
		for _, line := range lines {
			b.WriteString(prefix + line + "\n")
		}
	}
	section("", e.text)
	section("< ", e.kafkaResponse)
	section("! ", e.reason)
	section("<o ", e.ownResponse)
}

// expected returns the response that Odradek must give.
func (e entry) expected() []string {
	if len(e.reason) > 0 {
		return e.ownResponse
	}
	return e.kafkaResponse
}
