package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The type of entity and the keys with which the APIs of quotas name the limits of topic prefixes.
const (
	TopicPrefixEntity = "topic-prefix"
	MaxPartitions     = "max_partitions"
	MaxStoredBytes    = "max_stored_bytes"
)

// PrefixSizesRequest reports to the controller what one shard stores of the topic prefixes that have a limit.
//
//	broker id int32 | broker epoch int64 | shard int32 | shards int32 | sizes bytes
type PrefixSizesRequest struct {
	peerMessage
	BrokerID      int32
	BrokerEpoch   int64
	Shard, Shards int32  // from 1 to the number of shards of the broker
	Sizes         []byte // rows of AppendPrefixSize
}

// PrefixSizesResponse has what all other shards of the cluster store of the same prefixes. It has an error while the
// controller lacks their reports.
//
//	error code int16 | sizes bytes
type PrefixSizesResponse struct {
	peerMessage
	ErrorCode int16 // Kafka's
	Sizes     []byte
}

// PrefixSize is the size of the topics with a prefix.
//
//	prefix string | bytes int64
type PrefixSize struct {
	Prefix string
	Bytes  int64
}

// AppendPrefixSize appends a row.
func AppendPrefixSize(dst []byte, s PrefixSize) []byte {
	return kbin.AppendInt64(kbin.AppendString(dst, s.Prefix), s.Bytes)
}

// ParsePrefixSizes returns the rows up to the first one that is incomplete.
func ParsePrefixSizes(rows []byte) (all []PrefixSize) {
	for r := (kbin.Reader{Src: rows}); len(r.Src) > 0; {
		s := PrefixSize{r.String(), r.Int64()}
		if !r.Ok() {
			break
		}
		all = append(all, s)
	}
	return all
}

var prefixSizesSchema = newSchema(never, i32, i64, i32, i32, requiredBytes)

// Key returns PrefixSizes.
func (*PrefixSizesRequest) Key() int16 { return PrefixSizes }

// Key returns PrefixSizes.
func (*PrefixSizesResponse) Key() int16 { return PrefixSizes }

// ResponseKind returns an empty PrefixSizesResponse.
func (*PrefixSizesRequest) ResponseKind() kmsg.Response { return new(PrefixSizesResponse) }

// RequestKind returns an empty PrefixSizesRequest.
func (*PrefixSizesResponse) RequestKind() kmsg.Request { return new(PrefixSizesRequest) }

// AppendTo appends the body.
func (r *PrefixSizesRequest) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt64(kbin.AppendInt32(dst, r.BrokerID), r.BrokerEpoch)
	dst = kbin.AppendInt32(kbin.AppendInt32(dst, r.Shard), r.Shards)
	return r.appendTags(kbin.AppendBytes(dst, r.Sizes))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *PrefixSizesRequest) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.BrokerID, r.BrokerEpoch, r.Shard, r.Shards, r.Sizes = b.Int32(), b.Int64(), b.Int32(), b.Int32(), b.Bytes()
	return r.readTags(&b)
}

// AppendTo appends the body.
func (r *PrefixSizesResponse) AppendTo(dst []byte) []byte {
	return r.appendTags(kbin.AppendBytes(kbin.AppendInt16(dst, r.ErrorCode), r.Sizes))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *PrefixSizesResponse) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.ErrorCode, r.Sizes = b.Int16(), b.Bytes()
	return r.readTags(&b)
}
