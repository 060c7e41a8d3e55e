package record

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/pierrec/lz4/v4"
)

func TestLZ4DataIsOneFrameWithAnyOptions(t *testing.T) {
	c, plain := NewCompressor(), bytes.Repeat([]byte("odradek "), 20_000)
	for _, option := range []lz4.Option{
		lz4.ChecksumOption(false), lz4.BlockChecksumOption(true), lz4.SizeOption(uint64(len(plain))),
	} {
		var frame bytes.Buffer
		w := lz4.NewWriter(&frame)
		err := w.Apply(lz4.BlockSizeOption(lz4.Block64Kb), option)
		_, writeErr := w.Write(plain)
		if err := errors.Join(err, writeErr, w.Close()); err != nil {
			t.Fatal(err)
		}
		rd, err := c.reader(LZ4, frame.Bytes())
		if err != nil {
			t.Fatalf("%v: %v", option, err)
		}
		if got, err := io.ReadAll(rd); err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%v: %d bytes, error %v", option, len(got), err)
		}
		legacyMagic := []byte{0x02, 0x21, 0x4c, 0x18}
		for _, data := range [][]byte{legacyMagic, slices.Concat(frame.Bytes(), legacyMagic), frame.Bytes()[:20]} {
			if _, err := c.reader(LZ4, data); !errors.Is(err, ErrCompression) {
				t.Errorf("%v, %d bytes: error %v", option, len(data), err)
			}
		}
	}
}
