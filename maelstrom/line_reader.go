package maelstrom

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// maxLineSize is the maximum size of a line in bytes. Longer lines are skipped.
const maxLineSize = 16 << 20

// errLineTooLong reports a skipped line.
var errLineTooLong = errors.New("line too long")

// lineReader reads lines of bounded size.
type lineReader struct{ in *bufio.Reader }

func newLineReader(r io.Reader) lineReader { return lineReader{bufio.NewReaderSize(r, 64<<10)} }

// next returns the next line that is not blank, valid until the next call. After errLineTooLong
// more lines can be read. Other errors are those of the reader, io.EOF at the end.
func (l lineReader) next() ([]byte, error) {
	for {
		line, err := l.readLine()
		line = bytes.TrimSpace(line)
		if len(line) > 0 && (err == nil || err == io.EOF) {
			return line, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

// readLine returns the next line. It aliases the read buffer unless it is longer than that.
func (l lineReader) readLine() ([]byte, error) {
	piece, err := l.in.ReadSlice('\n')
	if err != bufio.ErrBufferFull {
		return piece, err
	}
	line := bytes.Clone(piece)
	for err == bufio.ErrBufferFull {
		piece, err = l.in.ReadSlice('\n')
		if len(line) <= maxLineSize {
			line = append(line, piece...)
		}
	}
	if len(line) > maxLineSize && err == nil {
		return nil, errLineTooLong
	}
	return line, err
}
