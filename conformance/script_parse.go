package conformance

import (
	"fmt"
	"strconv"
	"strings"
)

// Parse parses the text of a script. Errors contain name and line.
func Parse(name, text string) (*Script, error) {
	s := &Script{Name: name, Config: map[string]string{}}
	for i, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
		if err := s.parseLine(i+1, line); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return s, nil
}

func (s *Script) parseLine(n int, line string) error {
	switch {
	case line == "" || line[0] == '#':
		s.addEntry(commentEntry, n, line, "")
		return nil
	case line[0] == '@':
		return s.parseDirective(n, line)
	case strings.HasPrefix(line, "> "):
		s.addEntry(requestEntry, n, line, "")
		return nil
	}
	return s.parseResponseLine(line)
}

func (s *Script) addEntry(k entryKind, n int, line, arg string) {
	s.entries = append(s.entries, entry{kind: k, line: n, text: []string{line}, arg: arg})
}

func (s *Script) parseDirective(n int, line string) error {
	word, arg, _ := strings.Cut(line, " ")
	arg = strings.TrimSpace(arg)
	switch word {
	case "@fresh":
		s.Fresh = true
		s.addEntry(commentEntry, n, line, "")
	case "@config":
		key, value, _ := strings.Cut(arg, "=")
		s.Config[key] = value
		s.addEntry(commentEntry, n, line, "")
	case "@nodes":
		nodes, err := strconv.Atoi(arg)
		if err != nil || nodes < 1 {
			return fmt.Errorf("not a number of nodes: %q", arg)
		}
		s.Nodes = nodes
		s.addEntry(commentEntry, n, line, "")
	case "@at", "@stop", "@kill", "@start":
		s.addEntry(nodeEntry, n, line, word[1:]+" "+arg)
	case "@conn":
		s.addEntry(connEntry, n, line, arg)
	case "@save":
		s.addEntry(saveEntry, n, line, arg)
	case "@until":
		s.addEntry(untilEntry, n, line, arg)
	case "@repeat":
		if times, err := strconv.Atoi(arg); err != nil || times < 1 {
			return fmt.Errorf("not a number of requests: %q", arg)
		}
		s.addEntry(repeatEntry, n, line, arg)
	case "@later":
		s.addEntry(laterEntry, n, line, arg)
	case "@await":
		s.addEntry(awaitEntry, n, line, arg)
	case "@sleep":
		s.addEntry(sleepEntry, n, line, arg)
	case "@log":
		s.addEntry(logEntry, n, line, arg)
	default:
		return fmt.Errorf("unknown directive %s", word)
	}
	return nil
}

// parseResponseLine parses a line that belongs to the request before it: its continuation, a
// response, or the reason for a difference.
func (s *Script) parseResponseLine(line string) error {
	if len(s.entries) == 0 || !s.entries[len(s.entries)-1].hasResponse() {
		return fmt.Errorf("no request above %q", line)
	}
	e := &s.entries[len(s.entries)-1]
	for _, at := range []struct {
		prefix string
		lines  *[]string
	}{{"< ", &e.kafkaResponse}, {"<o ", &e.ownResponse}, {"! ", &e.reason}} {
		if rest, ok := strings.CutPrefix(line, at.prefix); ok {
			*at.lines = append(*at.lines, rest)
			return nil
		}
	}
	if !strings.HasPrefix(line, "  ") || e.kafkaResponse != nil || e.kind != requestEntry {
		return fmt.Errorf("cannot parse line: %q", line)
	}
	e.text = append(e.text, line)
	return nil
}
