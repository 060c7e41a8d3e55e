package record

import (
	"bytes"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// compressWork returns the work to compress one byte (see Compressor.Meter). It is that for the slowest data known,
// because a client can choose both the level and the data.
func compressWork(codec Codec, levels Levels) int {
	switch {
	case codec == LZ4 && lz4Level(levels.LZ4) != lz4.Fast:
		return 160
	case codec == Gzip && levels.Gzip >= 8:
		return 80
	case codec == Gzip && levels.Gzip == 7:
		return 40
	case codec == Zstd && levels.Zstd >= 6:
		return 24
	}
	return 8
}

// Compress appends the compressed data to dst. It fails only for an undefined codec or level, and with the
// error of Meter.
func (c *Compressor) Compress(dst, data []byte, codec Codec, levels Levels) ([]byte, error) {
	if codec == None {
		return append(dst, data...), nil
	}
	return c.compressFrom(dst, bytes.NewReader(data), codec, levels, 0)
}

// compressFrom appends what it reads to dst, compressed. It returns ErrTooLarge as soon as the result exceeds
// limit bytes (0: no limit).
func (c *Compressor) compressFrom(dst []byte, src io.Reader, codec Codec, levels Levels, limit int) ([]byte, error) {
	out := bytes.NewBuffer(dst)
	w, err := c.writer(codec, levels, out)
	if err != nil {
		return nil, err
	}
	for more := true; more; {
		n, err := io.ReadFull(src, c.chunkBuffer())
		more = err == nil
		if err == nil || err == io.EOF || err == io.ErrUnexpectedEOF {
			err = c.meter(compressWork(codec, levels) * n)
		}
		if err == nil {
			_, err = w.Write(c.chunk[:n])
		}
		if err == nil && !more {
			err = w.Close()
		}
		if err == nil && limit > 0 && out.Len() > limit {
			err = ErrTooLarge
		}
		if err != nil {
			return nil, fmt.Errorf("%v: %w", codec, err)
		}
	}
	return out.Bytes(), nil
}

// bufferWriter is the writer of a codec without a state: it appends each piece to a buffer.
type bufferWriter struct {
	out         *bytes.Buffer
	appendPiece func(dst, piece []byte) []byte
}

func (w bufferWriter) Write(piece []byte) (int, error) {
	_, err := w.out.Write(w.appendPiece(w.out.AvailableBuffer(), piece))
	return len(piece), err
}

func (bufferWriter) Close() error { return nil }

func (c *Compressor) writer(codec Codec, levels Levels, out *bytes.Buffer) (io.WriteCloser, error) {
	if levels != c.levels {
		c.gzipW, c.lz4W, c.zstdW, c.levels = nil, nil, nil, levels
	}
	switch codec {
	case None:
		return bufferWriter{out, func(dst, piece []byte) []byte { return append(dst, piece...) }}, nil
	case Snappy:
		_, err := out.Write(appendXerialHeader(out.AvailableBuffer()))
		return bufferWriter{out, appendXerialBlocks}, err
	case Gzip:
		return c.gzipWriter(levels.Gzip, out)
	case LZ4:
		return c.lz4Writer(levels.LZ4, out)
	case Zstd:
		return c.zstdWriter(levels.Zstd, out)
	}
	return nil, fmt.Errorf("codec %d: %w", codec, ErrCodec)
}

// maxGzipLevel limits the time of a step. Level 9 of the library needs up to 7 µs for each byte.
const maxGzipLevel = 8

func (c *Compressor) gzipWriter(level int, out io.Writer) (io.WriteCloser, error) {
	if level == 0 {
		level = gzip.DefaultCompression
	}
	if c.gzipW == nil {
		w, err := gzip.NewWriterLevel(out, min(level, maxGzipLevel))
		if err != nil {
			return nil, fmt.Errorf("compression.gzip.level %d: %w", level, err)
		}
		c.gzipW = w
	}
	c.gzipW.Reset(out)
	return c.gzipW, nil
}

// lz4Level returns the library's constant for a value of compression.lz4.level. As in Kafka, the default 9 means the
// fast compressor. All others are level 1 of the library. Its higher levels save hardly a byte more, and need up to
// 1 µs for each.
func lz4Level(level int) lz4.CompressionLevel {
	if level <= 0 || level == 9 {
		return lz4.Fast
	}
	return lz4.Level1
}

// lz4Writer returns a writer for a format that Java clients read: independent blocks of 64 KiB,
// and no checksums except that of the frame header, because the batch has a CRC.
func (c *Compressor) lz4Writer(level int, out io.Writer) (io.WriteCloser, error) {
	if c.lz4W == nil {
		w := lz4.NewWriter(out)
		err := w.Apply(lz4.BlockSizeOption(lz4.Block64Kb), lz4.ChecksumOption(false),
			lz4.ConcurrencyOption(1), lz4.CompressionLevelOption(lz4Level(level)))
		if err != nil {
			return nil, fmt.Errorf("compression.lz4.level %d: %w", level, err)
		}
		c.lz4W = w
	}
	c.lz4W.Reset(out)
	return c.lz4W, nil
}

// A topic's config chooses the level, and a shard keeps the encoder. The library's best level needs 34 MiB for its
// tables, and its default window 16 MiB.
const (
	maxZstdLevel     = 9
	zstdWriterWindow = 2 << 20 // as libzstd has for its default level
)

func (c *Compressor) zstdWriter(level int, out io.Writer) (io.WriteCloser, error) {
	if level == 0 {
		level = 3
	}
	if c.zstdW == nil {
		w, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(zstdWriterWindow),
			zstd.WithEncoderLevel(zstd.EncoderLevelFromZstd(min(level, maxZstdLevel))), zstd.WithZeroFrames(true))
		if err != nil {
			return nil, fmt.Errorf("compression.zstd.level %d: %w", level, err)
		}
		c.zstdW = w
	}
	c.zstdW.Reset(out)
	return c.zstdW, nil
}

// meteredWriter is the writer of a codec, which reports its work.
type meteredWriter struct {
	c        *Compressor
	codec    io.Writer
	byteWork int
}

func (w meteredWriter) Write(piece []byte) (int, error) {
	if err := w.c.meter(w.byteWork * len(piece)); err != nil {
		return 0, err
	}
	return w.codec.Write(piece)
}
