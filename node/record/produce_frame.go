package record

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
)

// minLegacyLength is the smallest length that a message of any format version can declare (version
// 0).
const minLegacyLength = 14

// splitFirst splits the first message of any format version off b, as Kafka's reader does. An
// incomplete message counts as none; an impossible size or magic is an error.
func splitFirst(b []byte) (first, rest []byte, err error) {
	if len(b) < Overhead {
		return nil, nil, nil
	}
	n := int64(int32(be.Uint32(b[atLength:])))
	if n < minLegacyLength {
		return nil, nil, formatProduceError(fmt.Errorf("declared length %d: %w", n, ErrSize))
	}
	if len(b) <= atMagic {
		return nil, nil, nil
	}
	if b[atMagic] > Magic {
		return nil, nil, &ProduceError{Code: kerr.CorruptMessage.Code, Cause: ErrMagic,
			Message: fmt.Sprintf("magic %d: %v", int8(b[atMagic]), ErrMagic)}
	}
	if n+Overhead > int64(len(b)) {
		return nil, nil, nil
	}
	size := int(n) + Overhead
	return b[:size:size], b[size:], nil
}

// singleBatch returns the one batch of format 2 that a produce request may contain per partition.
// Formats 0 and 1, which brokers used to convert, are refused. An incomplete message after the
// batch is ignored.
func singleBatch(b []byte, noZstd bool) (Batch, error) {
	first, rest, err := splitFirst(b)
	if err != nil {
		return nil, err
	}
	if first == nil {
		return nil, newProduceError(kerr.InvalidRecord, "no complete record batch in %d bytes", len(b))
	}
	if magic := first[atMagic]; magic != Magic {
		return nil, &ProduceError{Code: kerr.InvalidRecord.Code, Cause: ErrMagic,
			Message: fmt.Sprintf("message format %d is not supported, only %d", magic, Magic)}
	}
	if len(first) < HeaderSize {
		return nil, formatProduceError(fmt.Errorf("%d bytes: %w", len(first), ErrSize))
	}
	if noZstd && Batch(first).Codec() == Zstd {
		return nil, newProduceError(kerr.UnsupportedCompressionType,
			"zstd compression requires Produce version 7 or later")
	}
	if next, _, err := splitFirst(rest); err != nil {
		return nil, err
	} else if next != nil {
		return nil, newProduceError(kerr.InvalidRecord,
			"a Produce request must contain exactly one record batch per partition")
	}
	return first, nil
}
