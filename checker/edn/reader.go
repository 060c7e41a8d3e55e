package edn

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"unicode/utf8"
)

// Reader reads forms from a text.
type Reader struct {
	byteSource
	tape []node // the nodes of the current form
	// the text of all nodes on the tape
	text        []byte
	started     bool
	outerCloser byte // closes the vector or list around all forms; 0: there is none
	formLine    int  // the line where the current form begins
}

// Limits of one form: its depth of nesting, its number of nodes, and the bytes of its text.
const (
	maxDepth     = 100
	maxNodes     = 1 << 22
	maxTextBytes = 64 << 20
)

// NewReader returns a Reader. If the text begins with a vector or a list, its elements are read
// as separate forms, because a history may be one vector of maps.
func NewReader(in io.Reader) *Reader {
	return &Reader{byteSource: byteSource{in: in, buf: make([]byte, 1<<18), line: 1}}
}

// Line returns the line where the last form began, from 1.
func (r *Reader) Line() int { return r.formLine }

var (
	errUnexpectedEnd = errors.New("unexpected end of the text")
	errTooLarge      = errors.New("form too large")
)

// Next reads the next form. It returns io.EOF at the end of the text. Other errors contain the
// line. The value is valid until the next call.
func (r *Reader) Next() (Value, error) {
	r.tape, r.text = r.tape[:0], r.text[:0]
	for len(r.tape) == 0 { // comments leave nothing on the tape
		if err := r.findNext(); err != nil {
			return Value{}, r.withLine(err)
		}
		r.formLine = r.line
		if err := r.readForm(0); err != nil {
			return Value{}, r.withLine(err)
		}
	}
	return Value{r, 0}, nil
}

// withLine adds the current line to an error, except to io.EOF.
func (r *Reader) withLine(err error) error {
	if err == io.EOF {
		return err
	}
	return fmt.Errorf("line %d: %w", r.line, err)
}

// findNext moves to the next form. It enters and leaves the vector or list around all forms.
func (r *Reader) findNext() error {
	c, ok := r.skipBlanks()
	if ok && !r.started && (c == '[' || c == '(') {
		r.outerCloser = closers[c]
		r.next()
		c, ok = r.skipBlanks()
	}
	r.started = true
	if ok && c == r.outerCloser && c != 0 {
		r.next()
		r.outerCloser = 0
		_, ok = r.skipBlanks()
	}
	switch {
	case ok:
		return nil
	case r.err == io.EOF && r.outerCloser == 0:
		return io.EOF
	}
	return r.endError()
}

// endError returns the reason why there is no next byte.
func (r *Reader) endError() error {
	if r.err != io.EOF {
		return r.err
	}
	return errUnexpectedEnd
}

var closers = map[byte]byte{'(': ')', '[': ']', '{': '}'}

// readForm reads one form onto the tape. A comment such as #_ x leaves nothing there.
func (r *Reader) readForm(depth int) error {
	c, ok := r.skipBlanks()
	switch {
	case !ok:
		return r.endError()
	case depth > maxDepth:
		return fmt.Errorf("forms nested more than %d deep", maxDepth)
	case len(r.tape) >= maxNodes || len(r.text) > maxTextBytes:
		return errTooLarge
	}
	switch c {
	case '(':
		return r.readList(List, ')', depth)
	case '[':
		return r.readList(Vector, ']', depth)
	case '{':
		return r.readList(Map, '}', depth)
	case ')', ']', '}':
		return fmt.Errorf("unexpected %q", c)
	case '"':
		return r.readString()
	case '#':
		return r.readDispatch(depth)
	case '^':
		r.next()
		if err := r.discardForm(depth); err != nil {
			return err
		}
		return r.readForm(depth + 1)
	}
	return r.readToken(c)
}

// push adds a node whose text begins at index from of Reader.text.
func (r *Reader) push(k Kind, from int, number int64) {
	r.tape = append(r.tape,
		node{kind: k, end: int32(len(r.tape) + 1), from: int32(from), to: int32(len(r.text)), number: number})
}

func (r *Reader) readList(k Kind, closer byte, depth int) error {
	r.next()
	start := len(r.tape)
	r.push(k, len(r.text), 0)
	count := 0
	for {
		c, ok := r.skipBlanks()
		if !ok {
			return r.endError()
		}
		if c == closer {
			break
		}
		if c == ')' || c == ']' || c == '}' {
			return fmt.Errorf("unexpected %q, expected %q", c, closer)
		}
		before := len(r.tape)
		if err := r.readForm(depth + 1); err != nil {
			return err
		}
		if len(r.tape) > before {
			count++
		}
	}
	r.next()
	r.tape[start].end = int32(len(r.tape))
	if k == Map && count%2 == 1 {
		return errors.New("map with a key but no value")
	}
	return nil
}

// discardForm reads a form and removes it from the tape.
func (r *Reader) discardForm(depth int) error {
	nodes, text := len(r.tape), len(r.text)
	for len(r.tape) == nodes {
		if err := r.readForm(depth + 1); err != nil {
			return err
		}
	}
	r.tape, r.text = r.tape[:nodes], r.text[:text]
	return nil
}

// readDispatch reads a form that begins with the dispatch character #.
func (r *Reader) readDispatch(depth int) error {
	r.next()
	c, ok := r.peek()
	switch {
	case !ok:
		return r.endError()
	case c == '{':
		return r.readList(Set, '}', depth)
	case c == '_':
		r.next()
		return r.discardForm(depth)
	case c == '"': // a regular expression
		return r.readString()
	case c == '#': // ##Inf, ##NaN
		from := len(r.text)
		r.next()
		r.text = r.appendUntil(endOfToken, r.text)
		r.push(Number, from, 0)
		return nil
	}
	r.skipUntil(endOfToken) // the tag
	before := len(r.tape)
	for len(r.tape) == before {
		if err := r.readForm(depth + 1); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reader) readToken(first byte) error {
	from := len(r.text)
	if first == '\\' { // the character itself may be one that ends other tokens
		r.next()
		c, ok := r.next()
		if !ok {
			return r.endError()
		}
		r.text = append(r.text, c)
		r.text = r.appendUntil(endOfToken, r.text)
		r.push(Char, from, 0)
		return nil
	}
	r.text = r.appendUntil(endOfToken, r.text)
	switch t := r.text[from:]; {
	case len(t) == 0:
		return fmt.Errorf("unexpected %q", first)
	case first == ':':
		r.push(Keyword, from+1, 0)
	case string(t) == "nil":
		r.push(Nil, from, 0)
	case string(t) == "false":
		r.push(Bool, from, 0)
	case string(t) == "true":
		r.push(Bool, from, 1)
	case isNumeric(t):
		k := Number
		n, fits := parseInteger(t)
		if fits {
			k = Int
		}
		r.push(k, from, n)
	default:
		r.push(Symbol, from, 0)
	}
	return nil
}

// isNumeric reports whether a token begins like a number.
func isNumeric(t []byte) bool {
	if (t[0] == '-' || t[0] == '+') && len(t) > 1 {
		t = t[1:]
	}
	return '0' <= t[0] && t[0] <= '9'
}

// parseInteger parses a decimal integer, which may end in N. fits is false if it needs more than
// 64 bits, or is another kind of number.
func parseInteger(t []byte) (n int64, fits bool) {
	if t[len(t)-1] == 'N' {
		t = t[:len(t)-1]
	}
	if len(t) > 18 {
		if n, err := strconv.ParseInt(string(t), 10, 64); err == nil {
			return n, true
		}
		return 0, false
	}
	digits := t
	if t[0] == '-' || t[0] == '+' {
		digits = t[1:]
	}
	for _, c := range digits {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = 10*n + int64(c-'0')
	}
	if t[0] == '-' {
		n = -n
	}
	return n, true
}

func (r *Reader) readString() error {
	r.next()
	from := len(r.text)
	for {
		r.text = r.appendUntil(inString, r.text)
		if len(r.text) > maxTextBytes {
			return errTooLarge
		}
		switch c, ok := r.next(); {
		case !ok:
			return r.endError()
		case c == '"':
			r.push(String, from, 0)
			return nil
		}
		if err := r.readEscape(); err != nil {
			return err
		}
	}
}

var escapes = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', 'b': '\b', 'f': '\f', '"': '"', '\\': '\\'}

func (r *Reader) readEscape() error {
	c, ok := r.next()
	if !ok {
		return r.endError()
	}
	if c != 'u' {
		plain, known := escapes[c]
		if !known {
			r.text = append(r.text, '\\') // an escape of a regular expression
			plain = c
		}
		r.text = append(r.text, plain)
		return nil
	}
	var hex [4]byte
	for i := range hex {
		hex[i], ok = r.next()
		if !ok {
			return r.endError()
		}
	}
	n, err := strconv.ParseUint(string(hex[:]), 16, 16)
	if err != nil {
		return fmt.Errorf("invalid character \\u%s", hex[:])
	}
	r.text = utf8.AppendRune(r.text, rune(n))
	return nil
}
