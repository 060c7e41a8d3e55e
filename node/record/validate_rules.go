package record

import "math"

// MaxDecompressed is how many bytes a produced batch may decompress to.
const MaxDecompressed = 128 << 20

// Rules are the requirements of a topic and a request for produced records.
type Rules struct {
	MaxMessageBytes int             // max.message.bytes; 0: no limit
	CompressionType CompressionType // compression.type
	Levels          Levels          // compression.*.level
	TimestampType   TimestampType   // message.timestamp.type
	Now             int64           // wall clock, ms
	BeforeMaxMs     int64           // message.timestamp.before.max.ms
	AfterMaxMs      int64           // message.timestamp.after.max.ms
	Compacted       bool            // cleanup.policy contains compact: each record needs a key
	MaxDecompressed int             // bytes that one batch may decompress to; 0: no limit
	MaxRecordBytes  int             // max.decompressed.message.bytes: of each record in a compressed batch; 0: no limit
	NoZstd          bool            // the Produce request is older than version 7 (KIP-110)
	Compressor      *Compressor     // nil: created when a batch needs it
}

// DefaultRules returns the rules of a topic with Kafka's default configs. now is in ms.
func DefaultRules(now int64) Rules {
	return Rules{
		MaxMessageBytes: 1048588,
		CompressionType: Producer,
		Now:             now,
		BeforeMaxMs:     math.MaxInt64,
		AfterMaxMs:      3600000,
		MaxDecompressed: MaxDecompressed,
	}
}

// compressor returns the Compressor, and creates it if there is none.
func (r *Rules) compressor() *Compressor {
	if r.Compressor == nil {
		r.Compressor = NewCompressor()
	}
	return r.Compressor
}

// timestampAllowed reports whether a record's own timestamp is within the topic's bounds. The
// differences may overflow, as in Java, so that extreme values get the same result.
func (r *Rules) timestampAllowed(ts int64) bool {
	age := r.Now - ts
	return age <= r.BeforeMaxMs && -age <= r.AfterMaxMs
}
