package storage

import (
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
)

var (
	_ = zstd.NewReader(nil)                                 // want determinism: DecoderConcurrency
	_ = zstd.NewReader(nil, zstd.WithDecoderConcurrency(4)) // want determinism: DecoderConcurrency
	_ = zstd.NewReader(nil, zstd.WithLevel(1), zstd.WithDecoderConcurrency(1))
	_ = zstd.NewWriter(nil, zstd.WithDecoderConcurrency(1)) // want determinism: EncoderConcurrency
	_ = zstd.NewWriter(nil, (zstd.WithEncoderConcurrency(1)), zstd.WithLevel(1))
	_ = s2.NewWriter(nil) // want determinism: WriterConcurrency
	_ = s2.NewWriter(nil, s2.WriterConcurrency(1))
)
