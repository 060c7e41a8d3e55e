package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// MetadataPullRequest requests committed records of the metadata log from a controller. Nodes that
// are not voters replicate the log by it.
//
//	cluster id string (int16 length) | node id int32 | directory id 16 bytes
//	from offset int64 | max bytes int32 | wait int32
type MetadataPullRequest struct {
	peerMessage
	ClusterID   string
	NodeID      int32    // of the sender
	DirectoryID [16]byte // directory of its metadata log
	FromOffset  int64    // first record requested
	MaxBytes    int32    // of the payload; the first batch may exceed it
	WaitMillis  int32    // longest wait for a new record
}

// MetadataPullResponse has batches from the requested offset on. If the log begins after that
// offset, it has a snapshot of the state at the start of the log.
//
//	error code int16 | leader id int32 | leader epoch int32 | high watermark int64
//	snapshot bool | snapshot end int64 | snapshot epoch int32 | payload bytes (int32 length)
type MetadataPullResponse struct {
	peerMessage
	ErrorCode     int16 // Kafka's
	LeaderID      int32 // active controller; -1: not known
	LeaderEpoch   int32
	HighWatermark int64
	Snapshot      bool // the payload is a snapshot, not batches
	SnapshotEnd   int64
	SnapshotEpoch int32
	Payload       []byte // refers to the bytes that were decoded
}

// metadataPullSchema is the schema of a MetadataPullRequest.
var metadataPullSchema = newSchema(never, text(ClusterID), i32, uuid(NodeProperty), i64, i32, i32)

// Key returns MetadataPull.
func (*MetadataPullRequest) Key() int16 { return MetadataPull }

// Key returns MetadataPull.
func (*MetadataPullResponse) Key() int16 { return MetadataPull }

// ResponseKind returns an empty MetadataPullResponse.
func (*MetadataPullRequest) ResponseKind() kmsg.Response { return new(MetadataPullResponse) }

// RequestKind returns an empty MetadataPullRequest.
func (*MetadataPullResponse) RequestKind() kmsg.Request { return new(MetadataPullRequest) }

// AppendTo appends the body.
func (r *MetadataPullRequest) AppendTo(dst []byte) []byte {
	dst = kbin.AppendString(dst, r.ClusterID)
	dst = kbin.AppendInt32(dst, r.NodeID)
	dst = kbin.AppendUuid(dst, r.DirectoryID)
	dst = kbin.AppendInt64(dst, r.FromOffset)
	dst = kbin.AppendInt32(dst, r.MaxBytes)
	return r.appendTags(kbin.AppendInt32(dst, r.WaitMillis))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *MetadataPullRequest) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.ClusterID = b.String()
	r.NodeID = b.Int32()
	r.DirectoryID = b.Uuid()
	r.FromOffset = b.Int64()
	r.MaxBytes = b.Int32()
	r.WaitMillis = b.Int32()
	return r.readTags(&b)
}

// AppendTo appends the body.
func (r *MetadataPullResponse) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt16(dst, r.ErrorCode)
	dst = kbin.AppendInt32(dst, r.LeaderID)
	dst = kbin.AppendInt32(dst, r.LeaderEpoch)
	dst = kbin.AppendInt64(dst, r.HighWatermark)
	dst = kbin.AppendBool(dst, r.Snapshot)
	dst = kbin.AppendInt64(dst, r.SnapshotEnd)
	dst = kbin.AppendInt32(dst, r.SnapshotEpoch)
	return r.appendTags(kbin.AppendBytes(dst, r.Payload))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *MetadataPullResponse) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.ErrorCode = b.Int16()
	r.LeaderID = b.Int32()
	r.LeaderEpoch = b.Int32()
	r.HighWatermark = b.Int64()
	r.Snapshot = b.Bool()
	r.SnapshotEnd = b.Int64()
	r.SnapshotEpoch = b.Int32()
	r.Payload = b.Bytes()
	return r.readTags(&b)
}
