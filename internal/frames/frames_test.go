package frames

import (
	"bytes"
	"errors"
	"io"
	"testing"
)

func TestReadReturnsOneFrameAndLeavesTheRest(t *testing.T) {
	for _, size := range []int{0, 1, minGrowth, 10 * minGrowth} {
		for _, buffer := range [][]byte{nil, make([]byte, 3, 2*minGrowth)} {
			want := bytes.Repeat([]byte("abc"), size)[:size]
			in := bytes.NewReader(append(WithSize(want), "rest"...))
			got, err := Read(in, buffer, size)
			if err != nil || !bytes.Equal(got, want) || in.Len() != len("rest") {
				t.Errorf("size %d: got %d bytes and %v, and %d bytes are left", size, len(got), err, in.Len())
			}
		}
	}
}

func TestReadRefusesLargeAndIncompleteFrames(t *testing.T) {
	for in, want := range map[string]error{
		"":                  io.EOF,
		"\x00\x00\x00\x02":  io.ErrUnexpectedEOF,
		"\x00\x00\x00\x02a": io.ErrUnexpectedEOF,
		"\x00\x00\x00\x03":  ErrTooLarge,
		"\xff\xff\xff\xff":  ErrTooLarge,
	} {
		if _, err := Read(bytes.NewReader([]byte(in)), nil, 2); !errors.Is(err, want) {
			t.Errorf("%q: got %v, want %v", in, err, want)
		}
	}
}
