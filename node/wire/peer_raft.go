package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// RaftRequest carries a message of the metadata quorum (package quorum) to another voter. It has no
// response: raft repeats lost messages.
//
//	frame bytes (int32 length)
type RaftRequest struct {
	peerMessage
	Frame []byte // refers to the bytes that were decoded
}

// raftSchema is the schema of a RaftRequest.
var raftSchema = newSchema(never, requiredBytes)

// Key returns Raft.
func (*RaftRequest) Key() int16 { return Raft }

// ResponseKind returns nil: there is no response.
func (*RaftRequest) ResponseKind() kmsg.Response { return nil }

// AppendTo appends the body.
func (r *RaftRequest) AppendTo(dst []byte) []byte {
	return r.appendTags(kbin.AppendBytes(dst, r.Frame))
}

// ReadFrom decodes the body. The error is ErrMalformed.
func (r *RaftRequest) ReadFrom(src []byte) error {
	b := kbin.Reader{Src: src}
	r.Frame = b.Bytes()
	return r.readTags(&b)
}
