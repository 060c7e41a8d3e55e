package console

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kgo"
)

// LineReader parses lines into records, in the format of kafka-console-producer:
//
//	[headers <headers.delimiter>] [key <key.separator>] value
//	headers: name:value,name:value
type LineReader struct {
	ParseKey, ParseHeaders bool
	IgnoreError            bool // a line without separator has only a value

	KeySeparator, HeadersDelimiter, HeadersSeparator, HeadersKeySeparator string

	NullMarker  string // a key or value that equals it is null; "" for none, unless EmptyIsNull
	EmptyIsNull bool

	in   *bufio.Reader
	line int
	text []byte // of that line
}

// NewLineReader returns a reader of lines that consist of a value only. These properties change
// the format: parse.key, parse.headers, ignore.error, key.separator, headers.delimiter,
// headers.separator, headers.key.separator, null.marker.
func NewLineReader(in io.Reader, props Properties) (*LineReader, error) {
	l := &LineReader{
		KeySeparator: "\t", HeadersDelimiter: "\t", HeadersSeparator: ",", HeadersKeySeparator: ":",
		in: bufio.NewReaderSize(in, 1<<16),
	}
	return l, props.apply(l.Settings())
}

// Settings returns the fields of the reader by the names of their properties.
func (l *LineReader) Settings() map[string]any {
	return map[string]any{
		"parse.key": &l.ParseKey, "parse.headers": &l.ParseHeaders, "ignore.error": &l.IgnoreError,
		"key.separator": &l.KeySeparator, "headers.delimiter": &l.HeadersDelimiter,
		"headers.separator": &l.HeadersSeparator, "headers.key.separator": &l.HeadersKeySeparator,
		"null.marker": &l.NullMarker,
	}
}

// SeparatorError is a line that lacks a separator.
type SeparatorError struct {
	Line      int
	Name      string // "key separator", "headers delimiter" or "header key separator"
	Separator string
	Text      string // the line, or the header
}

func (e *SeparatorError) Error() string {
	return fmt.Sprintf("line %d: the %s %q is missing", e.Line, e.Name, e.Separator)
}

// Next returns the record of the next line, or io.EOF after the last.
func (l *LineReader) Next() (*kgo.Record, error) {
	line, err := l.in.ReadBytes('\n')
	if err != nil && !(errors.Is(err, io.EOF) && len(line) > 0) {
		return nil, err // end of the input, or a read error
	}
	l.line++
	l.text = bytes.TrimSuffix(bytes.TrimSuffix(line, []byte("\n")), []byte("\r"))
	return l.parseRecord(l.text)
}

func (l *LineReader) parseRecord(rest []byte) (*kgo.Record, error) {
	r := &kgo.Record{}
	if l.ParseHeaders {
		part, after, err := l.cutField(rest, l.HeadersDelimiter, "headers delimiter")
		if err == nil {
			r.Headers, err = l.parseHeaders(part)
		}
		if err != nil {
			return nil, err
		}
		rest = after
	}
	if l.ParseKey {
		part, after, err := l.cutField(rest, l.KeySeparator, "key separator")
		if err != nil {
			return nil, err
		}
		rest = after
		if part != nil {
			r.Key = l.valueOrNull(part)
		}
	}
	r.Value = l.valueOrNull(rest)
	return r, nil
}

// cutField splits line at sep. If sep is missing and IgnoreError is set, before is nil.
func (l *LineReader) cutField(line []byte, sep, name string) (before, after []byte, err error) {
	before, after, ok := bytes.Cut(line, []byte(sep))
	switch {
	case ok:
		return append([]byte{}, before...), after, nil
	case l.IgnoreError:
		return nil, line, nil
	}
	return nil, nil, &SeparatorError{l.line, name, sep, string(l.text)}
}

func (l *LineReader) parseHeaders(part []byte) (all []kgo.RecordHeader, err error) {
	if len(part) == 0 || string(part) == l.NullMarker {
		return nil, nil
	}
	for pair := range bytes.SplitSeq(part, []byte(l.HeadersSeparator)) {
		k, v, ok := bytes.Cut(pair, []byte(l.HeadersKeySeparator))
		if !ok && !l.IgnoreError {
			return nil, &SeparatorError{l.line, "header key separator", l.HeadersKeySeparator, string(pair)}
		}
		h := kgo.RecordHeader{Key: string(k)}
		if ok {
			h.Value = l.valueOrNull(v)
		}
		all = append(all, h)
	}
	return all, nil
}

func (l *LineReader) valueOrNull(b []byte) []byte {
	if (l.NullMarker != "" || l.EmptyIsNull) && string(b) == l.NullMarker {
		return nil
	}
	return append([]byte{}, b...)
}
