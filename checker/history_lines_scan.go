package checker

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
)

// scanner reads the subset of JSON that a line of a history uses. After the first error it
// returns only zero values, so that callers need to check err only once per line.
type scanner struct {
	line []byte
	pos  int
	err  error
}

var errLineEnds = errors.New("unexpected end of the line")

func (s *scanner) fail(format string, args ...any) {
	if s.err == nil {
		s.err = fmt.Errorf("at byte %d: %w", s.pos, fmt.Errorf(format, args...))
	}
	s.pos = len(s.line)
}

// peek returns the next byte that is not a space, or 0 at the end.
func (s *scanner) peek() byte {
	for s.pos < len(s.line) {
		switch c := s.line[s.pos]; c {
		case ' ', '\t', '\r', '\n':
			s.pos++
		default:
			return c
		}
	}
	return 0
}

// accept consumes the next byte if it is c.
func (s *scanner) accept(c byte) bool {
	if s.peek() != c {
		return false
	}
	s.pos++
	return true
}

func (s *scanner) expect(c byte) {
	switch got := s.peek(); {
	case got == c:
		s.pos++
	case got == 0:
		s.fail("%w", errLineEnds)
	default:
		s.fail("unexpected %q, expected %q", got, c)
	}
}

// nextElement reports whether a list has another element, and consumes the comma before it or
// the closing byte end.
func (s *scanner) nextElement(first *bool, end byte) bool {
	if s.err != nil || s.accept(end) {
		return false
	}
	if !*first {
		s.expect(',')
	}
	*first = false
	return s.err == nil
}

func (s *scanner) readInt(low, high int64) int64 {
	minus := s.accept('-')
	n := s.readUint()
	if minus && n <= 1<<63 && -int64(n) >= low {
		return -int64(n)
	}
	if minus || n > math.MaxInt64 || int64(n) > high || int64(n) < low {
		s.fail("a number outside %d..%d", low, high)
		return 0
	}
	return int64(n)
}

func (s *scanner) readUint() uint64 {
	s.peek()
	n, start := uint64(0), s.pos
	for ; s.pos < len(s.line) && '0' <= s.line[s.pos] && s.line[s.pos] <= '9'; s.pos++ {
		d := uint64(s.line[s.pos] - '0')
		if n > (math.MaxUint64-d)/10 {
			s.fail("a number of more than 64 bits")
			return 0
		}
		n = 10*n + d
	}
	if s.pos == start {
		s.fail("not an integer")
	}
	return n
}

func (s *scanner) readBool() bool {
	for _, word := range []string{"true", "false"} {
		s.peek()
		if s.pos+len(word) <= len(s.line) && string(s.line[s.pos:s.pos+len(word)]) == word {
			s.pos += len(word)
			return word == "true"
		}
	}
	s.fail("expected true or false")
	return false
}

// readString reads a string. The result may share memory with the line.
func (s *scanner) readString() []byte {
	s.expect('"')
	start, plain := s.pos, true
	for ; s.pos < len(s.line); s.pos++ {
		switch c := s.line[s.pos]; {
		case c == '\\':
			plain = false
			s.pos++
		case c == '"':
			s.pos++
			return s.unquote(start, plain)
		case c < ' ' || c >= 0x80:
			plain = false
		}
	}
	s.fail("%w", errLineEnds)
	return nil
}

func (s *scanner) unquote(start int, plain bool) []byte {
	if plain {
		return s.line[start : s.pos-1]
	}
	var text string
	if err := json.Unmarshal(s.line[start-1:s.pos], &text); err != nil {
		s.fail("invalid string: %w", err)
	}
	return []byte(text)
}
