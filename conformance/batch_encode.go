package conformance

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// batchSpec is a record batch of format 2, as scripts write it:
//
//	{"$batch": {"codec": "gzip", "records": [{"k": "a", "v": "b", "t": 5}]}}
//
// All fields are optional. A missing one gets the value that a correct producer sends; any other
// value is sent as it is, so that a script can make each field wrong.
type batchSpec struct {
	Codec     string       // none, gzip, snappy, lz4, zstd
	Records   []recordSpec // "records"
	Payload   *payload     // bytes to send instead of the encoded records
	Timestamp int64        // of the first record; the others add their "t"

	BaseOffset      int64
	LeaderEpoch     *int32
	Length          *int32
	Magic           *int8
	CRC             *int32
	Attributes      int16 // added to the bits of the codec
	LastOffsetDelta *int32
	MaxTimestamp    *int64
	ProducerID      *int64
	Epoch           *int16
	Sequence        *int32
	Count           *int32
	Cut             int // number of bytes to leave out at the end
}

// recordSpec is one record. k, v, and the value of a header are null if they are missing. o is
// the offset delta, by default the index in the batch.
type recordSpec struct {
	T int64
	O *int32
	K *payload
	V *payload
	H [][2]*payload
}

// payload is a sequence of bytes, written as text, "hex:..." or {"repeat": ["x", 1000]}.
type payload []byte

func (p *payload) UnmarshalJSON(text []byte) error {
	var s string
	if json.Unmarshal(text, &s) == nil {
		b, err := parseBytes(s)
		*p = b
		return err
	}
	var many struct{ Repeat [2]any }
	if err := json.Unmarshal(text, &many); err != nil {
		return err
	}
	unit, _ := many.Repeat[0].(string)
	times, _ := many.Repeat[1].(float64)
	for range int(times) {
		*p = append(*p, unit...)
	}
	return nil
}

// encodeBytes returns the value of a field of bytes, written as text, null, {"$batch": ...}, or
// an array of these.
func encodeBytes(v any) ([]byte, error) {
	switch v := v.(type) {
	case nil:
		return nil, nil
	case []byte:
		return v, nil
	case string:
		return parseBytes(v)
	case []any:
		return concat(v)
	case map[string]any:
		return encodeBatch(v)
	}
	return nil, fmt.Errorf("expected bytes, got %v", v)
}

func concat(items []any) (out []byte, err error) {
	for _, item := range items {
		b, err := encodeBytes(item)
		if err != nil {
			return nil, err
		}
		out = append(out, b...)
	}
	return out, nil
}

func encodeBatch(v map[string]any) ([]byte, error) {
	text, err := json.Marshal(v["$batch"])
	if err != nil {
		return nil, fmt.Errorf("batch: %w", err)
	}
	var spec batchSpec
	if err := json.Unmarshal(text, &spec); err != nil {
		return nil, fmt.Errorf("batch: %w", err)
	}
	return spec.encode()
}

func (s batchSpec) encode() ([]byte, error) {
	bits, err := codecBits(s.Codec)
	if err != nil {
		return nil, err
	}
	raw := s.recordBytes()
	raw, err = compress(bits, raw)
	if err != nil {
		return nil, err
	}
	b := kmsg.RecordBatch{
		FirstOffset:          s.BaseOffset,
		PartitionLeaderEpoch: valueOr(s.LeaderEpoch, -1),
		Magic:                valueOr(s.Magic, 2),
		Attributes:           bits | s.Attributes,
		LastOffsetDelta:      valueOr(s.LastOffsetDelta, s.lastOffsetDelta()),
		FirstTimestamp:       s.Timestamp,
		MaxTimestamp:         valueOr(s.MaxTimestamp, s.maxTimestamp()),
		ProducerID:           valueOr(s.ProducerID, -1),
		ProducerEpoch:        valueOr(s.Epoch, -1),
		FirstSequence:        valueOr(s.Sequence, -1),
		NumRecords:           valueOr(s.Count, int32(len(s.Records))),
		Records:              raw,
	}
	out := b.AppendTo(nil)
	binary.BigEndian.PutUint32(out[8:], uint32(valueOr(s.Length, int32(len(out)-12))))
	crc := crc32.Checksum(out[21:], crc32.MakeTable(crc32.Castagnoli))
	binary.BigEndian.PutUint32(out[17:], uint32(valueOr(s.CRC, int32(crc))))
	return out[:len(out)-s.Cut], nil
}

// valueOr returns *p, or otherwise if p is nil.
func valueOr[T any](p *T, otherwise T) T {
	if p == nil {
		return otherwise
	}
	return *p
}

func (s batchSpec) lastOffsetDelta() int32 {
	if n := len(s.Records); n > 0 {
		return valueOr(s.Records[n-1].O, int32(n-1))
	}
	return 0
}

func (s batchSpec) maxTimestamp() int64 {
	last := s.Timestamp
	for _, r := range s.Records {
		last = max(last, s.Timestamp+r.T)
	}
	return last
}

func (s batchSpec) recordBytes() (out []byte) {
	if s.Payload != nil {
		return *s.Payload
	}
	for i, r := range s.Records {
		out = r.append(out, i)
	}
	return out
}

// append appends the record with its length, a varint. place is its index in the batch.
func (r recordSpec) append(out []byte, place int) []byte {
	k := kmsg.Record{TimestampDelta64: r.T, OffsetDelta: valueOr(r.O, int32(place))}
	k.Key, k.Value = payloadBytes(r.K), payloadBytes(r.V)
	for _, h := range r.H {
		k.Headers = append(k.Headers, kmsg.Header{Key: string(payloadBytes(h[0])), Value: payloadBytes(h[1])})
	}
	body := k.AppendTo(nil)[1:] // without the length field of one byte
	return append(binary.AppendVarint(out, int64(len(body))), body...)
}

func payloadBytes(p *payload) []byte {
	if p == nil {
		return nil
	}
	return append([]byte{}, *p...)
}
