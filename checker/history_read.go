package checker

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
)

// Format is a notation for histories in files.
type Format string

// LinesFormat is what WriteLines writes, and JepsenFormat what ReadJepsen reads. AutoFormat
// means either of them, recognized by the beginning of the text.
const (
	AutoFormat   Format = "auto"
	LinesFormat  Format = "lines"
	JepsenFormat Format = "jepsen"
)

// maxLeadingSpace limits how many bytes before the first operation are searched for it.
const maxLeadingSpace = 1 << 16

// Read reads a history, and returns it with the options to check it with: those of the format,
// and those of the history's OptionsAnnotation. Errors contain the line number.
func Read(in io.Reader, f Format) (*History, Options, error) {
	r := bufio.NewReaderSize(in, maxLeadingSpace)
	if f == AutoFormat {
		f = detectFormat(r)
	}
	var h *History
	var o Options
	var err error
	switch f {
	case LinesFormat:
		h, err = ReadLines(r)
	case JepsenFormat:
		o = JepsenOptions()
		h, err = ReadJepsen(r)
	default:
		err = fmt.Errorf("unknown format %q", f)
	}
	if err != nil {
		return nil, o, err
	}
	o, err = h.AnnotatedOptions(o)
	return h, o, err
}

// detectFormat recognizes the format by the beginning of the text. Lines are JSON objects that
// begin with {"op": or {"mark":.
func detectFormat(r *bufio.Reader) Format {
	start, _ := r.Peek(maxLeadingSpace) // a short file is not an error, and a read error will occur again
	text := bytes.TrimLeft(start, " \t\r\n")
	if len(text) == 0 ||
		(bytes.HasPrefix(text, []byte("{")) && bytes.HasPrefix(bytes.TrimLeft(text[1:], " \t"), []byte(`"`))) {
		return LinesFormat
	}
	return JepsenFormat
}
