//go:build plan9 && interop

package storage

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

var (
	_ = record.ReadOwn(nil, nil) // want records: ReadOwn has no budget
	_ = record.NewCompressor()   // want records: NewCompressor has no budget
	_ = kmsg.RecordBatch{}       // want records: RecordBatch has no budget
	_ = record.Budget{Memory: 1} // want records: without a Compressor
	_ = record.Budget{Compressor: paced}
)
