package edn

import (
	"bytes"
	"io"
)

// byteSource reads bytes in blocks, and counts lines.
type byteSource struct {
	in       io.Reader
	buf      []byte
	pos, end int
	line     int
	err      error // of in; io.EOF at the end
}

// peek returns the next byte; ok is false at the end, or after an error.
func (s *byteSource) peek() (c byte, ok bool) {
	if s.pos == s.end && !s.fill() {
		return 0, false
	}
	return s.buf[s.pos], true
}

// next returns the next byte and moves behind it.
func (s *byteSource) next() (c byte, ok bool) {
	c, ok = s.peek()
	if ok {
		s.pos++
		if c == '\n' {
			s.line++
		}
	}
	return c, ok
}

// fill reads the next block. The result is false at the end, or after an error.
func (s *byteSource) fill() bool {
	for tries := 0; s.err == nil && tries < 100; tries++ {
		s.pos = 0
		s.end, s.err = s.in.Read(s.buf)
		if s.end > 0 {
			return true
		}
	}
	if s.err == nil {
		s.err = io.ErrNoProgress
	}
	s.pos, s.end = 0, 0
	return false
}

// appendUntil appends bytes to text up to the next one in stops, which it does not consume. It
// also ends when text exceeds the limit of a form.
func (s *byteSource) appendUntil(stops *[256]bool, text []byte) []byte {
	for {
		i := s.pos
		for i < s.end && !stops[s.buf[i]] {
			i++
		}
		text = append(text, s.buf[s.pos:i]...)
		s.line += bytes.Count(s.buf[s.pos:i], newline)
		s.pos = i
		if i < s.end || len(text) > maxTextBytes || !s.fill() {
			return text
		}
	}
}

var newline = []byte{'\n'}

// byteSet returns a lookup table for the bytes of a string.
func byteSet(chars string) *[256]bool {
	var t [256]bool
	for _, c := range []byte(chars) {
		t[c] = true
	}
	return &t
}

const blanks = " \t\r\n,\f\v"

var (
	isBlank    = byteSet(blanks)
	endOfToken = byteSet(blanks + "\"();@[]^`{}~")
	endOfLine  = byteSet("\n")
	inString   = byteSet("\"\\")
)

// skipBlanks moves to the next byte that is neither blank nor part of a comment, and returns it.
func (s *byteSource) skipBlanks() (c byte, ok bool) {
	for {
		c, ok = s.peek()
		switch {
		case !ok:
			return 0, false
		case isBlank[c]:
			s.next()
		case c == ';':
			s.skipUntil(endOfLine)
		default:
			return c, true
		}
	}
}

// skipUntil moves to the next byte in stops.
func (s *byteSource) skipUntil(stops *[256]bool) {
	for c, ok := s.peek(); ok && !stops[c]; c, ok = s.peek() {
		s.next()
	}
}
