package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// AlterRemoteLogRequest asks the controller to record what the leader of a partition has uploaded to the object store,
// or wants to delete there.
//
//	broker id int32 | broker epoch int64 | leader epoch int32 | proposal bytes
type AlterRemoteLogRequest struct {
	peerMessage
	BrokerID    int32
	BrokerEpoch int64
	LeaderEpoch int32
	Proposal    []byte // an encoded meta.RemoteLogRecord
}

// AlterRemoteLogResponse is the response. Without an error the proposal is committed.
//
//	error code int16
type AlterRemoteLogResponse struct {
	peerMessage
	ErrorCode int16 // Kafka's
}

var alterRemoteLogSchema = newSchema(never, i32, i64, i32, requiredBytes)

// Key returns AlterRemoteLog.
func (*AlterRemoteLogRequest) Key() int16 { return AlterRemoteLog }

// Key returns AlterRemoteLog.
func (*AlterRemoteLogResponse) Key() int16 { return AlterRemoteLog }

// ResponseKind returns an empty AlterRemoteLogResponse.
func (*AlterRemoteLogRequest) ResponseKind() kmsg.Response { return new(AlterRemoteLogResponse) }

// RequestKind returns an empty AlterRemoteLogRequest.
func (*AlterRemoteLogResponse) RequestKind() kmsg.Request { return new(AlterRemoteLogRequest) }

// AppendTo appends the body.
func (r *AlterRemoteLogRequest) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(dst, r.BrokerID)
	dst = kbin.AppendInt64(dst, r.BrokerEpoch)
	dst = kbin.AppendInt32(dst, r.LeaderEpoch)
	return r.appendTags(kbin.AppendBytes(dst, r.Proposal))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *AlterRemoteLogRequest) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.BrokerID = b.Int32()
	r.BrokerEpoch = b.Int64()
	r.LeaderEpoch = b.Int32()
	r.Proposal = b.Bytes()
	return r.readTags(&b)
}

// AppendTo appends the body.
func (r *AlterRemoteLogResponse) AppendTo(dst []byte) []byte {
	return r.appendTags(kbin.AppendInt16(dst, r.ErrorCode))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *AlterRemoteLogResponse) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.ErrorCode = b.Int16()
	return r.readTags(&b)
}
