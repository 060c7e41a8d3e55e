package logfiles

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/cmd/odradek/internal/java"
	"odradek/node/record"
)

// ScanBatches calls visit with the whole batches in the first bytes of a file, and their positions. It does not
// check their CRCs. It returns the number of bytes that follow them. Errors about the
// format have the texts of kafka-dump-log.sh.
func ScanBatches(
	path string, limit int64, visit func(b record.Batch, position int64) error,
) (trailing int64, err error) {
	file, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { err = cmp.Or(err, file.Close()) }()
	stat, err := file.Stat()
	if err != nil {
		return 0, err
	}
	in, end := bufio.NewReaderSize(file, 64<<10), min(stat.Size(), limit)
	for position := int64(0); ; {
		b, err := readBatch(in, end-position, path)
		if b == nil || err != nil {
			return end - position, err
		}
		if err := visit(b, position); err != nil {
			return 0, err
		}
		position += int64(len(b))
	}
}

// readBatch returns nil if the next batch is longer than the remaining bytes.
func readBatch(in *bufio.Reader, remaining int64, path string) (record.Batch, error) {
	const lengthAt, lengthEnd, magicAt, leastLength = 8, 12, 16, 14
	head, err := in.Peek(magicAt + 1)
	if errors.Is(err, io.EOF) {
		return nil, nil
	}
	if err != nil || remaining <= int64(len(head)) {
		return nil, err
	}
	length := int64(int32(binary.BigEndian.Uint32(head[lengthAt:])))
	switch {
	case length < leastLength:
		return nil, java.Errorf(kerr.CorruptMessage,
			"Found record size %d smaller than minimum record overhead (%d) in file %s.", length, leastLength, path)
	case lengthEnd+length > remaining:
		return nil, nil
	case head[magicAt] != 2 || lengthEnd+length < record.HeaderSize:
		return nil, java.Errorf(kerr.CorruptMessage,
			"Found a batch of format %d and size %d in file %s. Only format 2 can be read.",
			head[magicAt], length, path)
	}
	b := make(record.Batch, lengthEnd+length)
	_, err = io.ReadFull(in, b)
	return b, err
}
