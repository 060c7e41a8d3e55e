package record

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// DefaultZstdWindow is the largest zstd window that is accepted, in bytes. It covers zstd levels
// up to 19. The decoder allocates a window as a whole, whatever the size of the batch.
const DefaultZstdWindow = 8 << 20

const (
	chunkSize    = 32 << 10 // bytes that are decompressed at a time
	maxKeptBlock = 1 << 20  // a larger snappy block is not kept for reuse
)

// Compressor compresses and decompresses records, and keeps the codecs' states for reuse. It
// belongs to one machine and must not be shared. It decodes one batch at a time in bounded memory,
// starts no goroutines, and its output depends only on its input.
type Compressor struct {
	// ZstdWindow is the largest accepted zstd window, in bytes. Set it before the first use.
	ZstdWindow uint64
	// ChunkBytes replaces chunkSize unless it is 0. Set it before the first use.
	ChunkBytes int
	// Meter, unless nil, is called regularly during the work on a compressed batch, and by Read. One unit of work
	// is one decompressed byte. It may suspend the caller; its error ends the work, and is returned, perhaps wrapped.
	Meter func(work int) error

	src    meteredSource
	plain  plainReader
	chunk  []byte
	gzipR  *gzip.Reader
	snapR  *snappyReader
	lz4R   *lz4.Reader
	zstdR  *zstd.Decoder
	gzipW  *gzip.Writer
	lz4W   *lz4.Writer
	zstdW  *zstd.Encoder
	levels Levels // of the existing writers
}

// NewCompressor returns a Compressor with DefaultZstdWindow. The codecs' states are created when
// they are first used.
func NewCompressor() *Compressor { return &Compressor{ZstdWindow: DefaultZstdWindow} }

// meter reports work to Meter.
func (c *Compressor) meter(work int) error {
	if c.Meter == nil {
		return nil
	}
	return c.Meter(work)
}

// cursor returns a cursor over the records of a batch, which may decompress to at most limit bytes
// (0: no limit). Only one cursor of a Compressor may be in use at a time.
func (c *Compressor) cursor(codec Codec, records []byte, limit int) (cursor, error) {
	if codec == None {
		return cursor{buf: records}, nil
	}
	rd, err := c.reader(codec, records)
	if err != nil {
		return cursor{}, err
	}
	if codec == Snappy {
		c.snapR.maxBlock = limit
	}
	return cursor{buf: c.chunkBuffer()[:0], reader: rd, limit: int64(limit)}, nil
}

// chunkBuffer returns the memory for one chunk.
func (c *Compressor) chunkBuffer() []byte {
	if c.chunk == nil {
		c.chunk = make([]byte, cmp.Or(c.ChunkBytes, chunkSize))
	}
	return c.chunk
}

// plainReader reads the decompressed records of a batch, and meters that.
type plainReader struct {
	c     *Compressor
	codec io.Reader
}

// Read reads at least one byte and at most a chunk, or returns an error: io.EOF, a FormatError, or that of Meter.
func (r *plainReader) Read(p []byte) (int, error) {
	n, err := readSome(r.codec, p[:min(len(p), chunkSize)])
	if r.c.src.stop != nil {
		return 0, r.c.src.stop
	}
	if stop := r.c.meter(n); stop != nil {
		return 0, stop
	}
	return n, err
}

// Work for compressed input. Thousands of empty blocks take time, and yield nothing.
const (
	inputWork     = 4   // for one byte, in advance
	readWork      = 512 // for one read: lz4 and zstd read block by block
	gzipInputWork = 16  // for one byte that gzip reads: it may build tables for every 12 bytes
)

// meteredSource is the input of a codec. It reports work while the codec yields nothing.
type meteredSource struct {
	c        *Compressor
	data     bytes.Reader
	byteWork int   // for one byte, beside readWork
	stop     error // of Meter; the codec may return another error for it
}

func (s *meteredSource) Read(p []byte) (int, error) {
	if err := s.meter(min(len(p), s.data.Len())); err != nil {
		return 0, err
	}
	return s.data.Read(p)
}

// meter reports one read of n bytes.
func (s *meteredSource) meter(n int) error {
	if s.stop == nil {
		s.stop = s.c.meter(readWork + s.byteWork*n)
	}
	return s.stop
}

// reader returns a reader that decompresses data.
func (c *Compressor) reader(codec Codec, data []byte) (*plainReader, error) {
	if err := c.meter(inputWork * len(data)); err != nil {
		return nil, err
	}
	rd, err := c.codecReader(codec, data)
	c.plain = plainReader{c, rd}
	return &c.plain, cmp.Or(c.src.stop, err)
}

// codecReader returns the reader of a codec. Its errors have to go through compressionError.
func (c *Compressor) codecReader(codec Codec, data []byte) (io.Reader, error) {
	c.src = meteredSource{c: c}
	c.src.data.Reset(data)
	switch codec {
	case None:
		return &c.src.data, nil
	case Gzip:
		return c.gzipReader()
	case Snappy:
		return c.snappyReader(data), nil
	case LZ4:
		return c.lz4Reader(data)
	case Zstd:
		return c.zstdReader()
	}
	return nil, fmt.Errorf("codec %d: %w", codec, ErrCodec)
}

func (c *Compressor) gzipReader() (io.Reader, error) {
	if c.gzipR == nil {
		c.gzipR = new(gzip.Reader)
	}
	c.src.byteWork = gzipInputWork
	if err := c.gzipR.Reset(&c.src); err != nil {
		return nil, compressionError(unexpectedEOF(err))
	}
	return c.gzipR, nil
}

func (c *Compressor) snappyReader(data []byte) io.Reader {
	if c.snapR == nil {
		c.snapR = &snappyReader{meter: c.src.meter}
	}
	c.snapR.reset(data)
	return c.snapR
}

func (c *Compressor) lz4Reader(data []byte) (io.Reader, error) {
	if !isOneLZ4Frame(data) {
		return nil, errLZ4Frame
	}
	if c.lz4R == nil {
		c.lz4R = lz4.NewReader(nil)
	}
	c.lz4R.Reset(&c.src)
	return c.lz4R, nil
}

func (c *Compressor) zstdReader() (io.Reader, error) {
	if c.zstdR == nil {
		r, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxWindow(c.ZstdWindow))
		if err != nil {
			return nil, fmt.Errorf("zstd window of %d bytes: %w", c.ZstdWindow, err)
		}
		c.zstdR = r
	}
	if err := c.zstdR.Reset(&c.src); err != nil {
		return nil, compressionError(err)
	}
	return c.zstdR, nil
}

// release drops the references to the batch that was read, whose bytes belong to the caller, and
// unusually large buffers.
func (c *Compressor) release() {
	c.src.data.Reset(nil)
	if c.snapR != nil {
		c.snapR.reset(nil)
		if cap(c.snapR.block) > maxKeptBlock {
			c.snapR.block = nil
		}
	}
}

// unexpectedEOF turns the end of an empty stream into an error.
func unexpectedEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

// compressionError turns the error of a codec into a FormatError. It returns io.EOF and nil
// unchanged.
func compressionError(err error) error {
	switch {
	case err == nil, err == io.EOF, errors.As(err, new(FormatError)):
		return err
	case errors.Is(err, zstd.ErrWindowSizeExceeded), errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return fmt.Errorf("%w: %w", err, ErrTooLarge)
	}
	return fmt.Errorf("%w: %w", err, ErrCompression)
}
