package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ConsumerLagRequest requests from the leader of partitions what a group coordinator needs for the metrics of lag.
// Unlike our other requests it goes to the listener of a broker.
//
//	count int32 | for each: topic id 16 bytes | partition int32 | offset int64 | has timestamp bool
type ConsumerLagRequest struct {
	peerMessage
	Positions []LagPosition
}

// LagPosition is the position of a consumer.
type LagPosition struct {
	TopicID   [16]byte
	Partition int32
	Offset    int64 // at or above the high watermark, the log is not read

	// HasTimestamp is set if the sender knows the batch at Offset. The log is then read only if that was deleted.
	HasTimestamp bool
}

// ConsumerLagResponse has a result for each position, in their order, or an error.
//
//	error code int16 | count int32 |
//	for each: error code int16 | high watermark int64 | offset int64 | timestamp int64
type ConsumerLagResponse struct {
	peerMessage
	ErrorCode int16
	Results   []LagResult
}

// LagResult describes the records after a position.
type LagResult struct {
	ErrorCode     int16
	HighWatermark int64
	Offset        int64 // there are no records for consumers from the position up to this offset
	Timestamp     int64 // largest one of the batch at Offset, in ms; negative: there is none
}

var consumerLagSchema = newSchema(never, structs[LagPosition](topicID, i32, i64, i8))

// Key returns ConsumerLag.
func (*ConsumerLagRequest) Key() int16 { return ConsumerLag }

// Key returns ConsumerLag.
func (*ConsumerLagResponse) Key() int16 { return ConsumerLag }

// ResponseKind returns an empty ConsumerLagResponse.
func (*ConsumerLagRequest) ResponseKind() kmsg.Response { return new(ConsumerLagResponse) }

// RequestKind returns an empty ConsumerLagRequest.
func (*ConsumerLagResponse) RequestKind() kmsg.Request { return new(ConsumerLagRequest) }

// AppendTo appends the body.
func (r *ConsumerLagRequest) AppendTo(dst []byte) []byte {
	dst = kbin.AppendArrayLen(dst, len(r.Positions))
	for _, p := range r.Positions {
		dst = kbin.AppendUuid(dst, p.TopicID)
		dst = kbin.AppendInt32(dst, p.Partition)
		dst = kbin.AppendInt64(dst, p.Offset)
		dst = kbin.AppendBool(dst, p.HasTimestamp)
	}
	return r.appendTags(dst)
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *ConsumerLagRequest) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.Positions = make([]LagPosition, max(0, b.ArrayLen()))
	for i := range r.Positions {
		r.Positions[i] = LagPosition{b.Uuid(), b.Int32(), b.Int64(), b.Bool()}
	}
	return r.readTags(&b)
}

// AppendTo appends the body.
func (r *ConsumerLagResponse) AppendTo(dst []byte) []byte {
	dst = kbin.AppendArrayLen(kbin.AppendInt16(dst, r.ErrorCode), len(r.Results))
	for _, x := range r.Results {
		dst = kbin.AppendInt16(dst, x.ErrorCode)
		dst = kbin.AppendInt64(dst, x.HighWatermark)
		dst = kbin.AppendInt64(dst, x.Offset)
		dst = kbin.AppendInt64(dst, x.Timestamp)
	}
	return r.appendTags(dst)
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *ConsumerLagResponse) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.ErrorCode, r.Results = b.Int16(), nil
	for n := b.ArrayLen(); n > 0 && b.Ok(); n-- {
		r.Results = append(r.Results, LagResult{b.Int16(), b.Int64(), b.Int64(), b.Int64()})
	}
	return r.readTags(&b)
}
