package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ReplicaLostRequest reports that a replica has lost records that it had acknowledged. The
// controller removes the replica from the ISR and the ELR; only then it follows again. A broker may
// also report the leader, if that has fewer records than the broker knows to be committed.
//
//	broker id int32 | broker epoch int64 | topic id 16 bytes | partition int32 | leader int32
type ReplicaLostRequest struct {
	peerMessage
	BrokerID    int32
	BrokerEpoch int64
	TopicID     [16]byte
	Partition   int32
	Leader      int32 // broker id of a leader that lacks records; or one of the following values
}

// Values of ReplicaLostRequest.Leader if it is about the broker's own replica.
const (
	LostReplica    = -1 // it lacks committed records at its end
	DamagedReplica = -2 // it can be repaired: it leaves the ISR only while other replicas are in it
	ReopenedLeader = -3 // it leads, and its log may have become shorter: it stays in the ISR, in a new leader epoch
)

// ReplicaLostResponse is the response. Without an error the replica was removed.
//
//	error code int16
type ReplicaLostResponse struct {
	peerMessage
	ErrorCode int16 // Kafka's
}

// replicaLostSchema is the schema of a ReplicaLostRequest.
var replicaLostSchema = newSchema(never, i32, i64, topicID, i32, i32)

// Key returns ReplicaLost.
func (*ReplicaLostRequest) Key() int16 { return ReplicaLost }

// Key returns ReplicaLost.
func (*ReplicaLostResponse) Key() int16 { return ReplicaLost }

// ResponseKind returns an empty ReplicaLostResponse.
func (*ReplicaLostRequest) ResponseKind() kmsg.Response { return new(ReplicaLostResponse) }

// RequestKind returns an empty ReplicaLostRequest.
func (*ReplicaLostResponse) RequestKind() kmsg.Request { return new(ReplicaLostRequest) }

// AppendTo appends the body.
func (r *ReplicaLostRequest) AppendTo(dst []byte) []byte {
	dst = kbin.AppendInt32(dst, r.BrokerID)
	dst = kbin.AppendInt64(dst, r.BrokerEpoch)
	dst = kbin.AppendUuid(dst, r.TopicID)
	dst = kbin.AppendInt32(dst, r.Partition)
	return r.appendTags(kbin.AppendInt32(dst, r.Leader))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *ReplicaLostRequest) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.BrokerID = b.Int32()
	r.BrokerEpoch = b.Int64()
	r.TopicID = b.Uuid()
	r.Partition = b.Int32()
	r.Leader = b.Int32()
	return r.readTags(&b)
}

// AppendTo appends the body.
func (r *ReplicaLostResponse) AppendTo(dst []byte) []byte {
	return r.appendTags(kbin.AppendInt16(dst, r.ErrorCode))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *ReplicaLostResponse) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.ErrorCode = b.Int16()
	return r.readTags(&b)
}
