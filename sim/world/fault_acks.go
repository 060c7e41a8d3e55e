package world

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
	"go.etcd.io/raft/v3/raftpb"

	"odradek/faults"
	"odradek/node/wire"
)

// An acknowledgement that comes too early does harm only if the node fails before it has made good on it. So a
// fault can follow it at once, while replication lags:
//
//	request:EndTxn --> the followers lag ... ack:EndTxn --> power cut: the client gets the response,
//	                                                        the followers never get what was on its way

// Names of requests between nodes, where the name of their API does not say enough.
const (
	ReplicaFetch = "ReplicaFetch" // of a follower; it acknowledges the records before its offset
	RaftAppend   = "RaftAppend"
	RaftAppended = "RaftAppended" // the acknowledgement of RaftAppend
	RaftVote     = "RaftVote"     // the response to a candidate
	RaftSnapshot = "RaftSnapshot"
)

// watchedRequest is a request for whose response, or for whose sending, a fault may wait.
type watchedRequest struct {
	name string
	wire.Header
}

// readRequest returns the header and the name of a request; of a forwarded one, those of the request in it. The
// frame has no size prefix.
func readRequest(frame []byte, isPeer bool) (q watchedRequest) {
	r := kbin.Reader{Src: frame}
	q.Key, q.Version, q.CorrelationID = r.Int16(), r.Int16(), r.Int32()
	r.Span(max(int(r.Int16()), 0)) // the client id
	q.name = wire.KeyName(q.Key)
	var forwarded wire.ForwardedRequest
	switch {
	case !isPeer:
	case q.Key == wire.Forwarded && forwarded.ReadFrom(r.Src) == nil:
		return readRequest(forwarded.Frame, false)
	case q.Key == kmsg.Fetch.Int16():
		q.name = ReplicaFetch
	case q.Key == wire.Raft:
		q.name = raftName(r.Bytes())
	}
	return q
}

// raftName returns the name of a frame of package quorum. The type of a raft message is its first field.
func raftName(frame []byte) string {
	const raftKind, voterBytes, typeField = 1, 20, 1 << 3
	r := kbin.Reader{Src: frame}
	kind := r.Int8()
	r.Int8()         // the version
	r.CompactBytes() // the cluster id
	r.Span(2 * voterBytes)
	if kind != raftKind || r.Int8() != typeField {
		return "Raft"
	}
	switch raftpb.MessageType(r.Int8()) {
	case raftpb.MsgApp:
		return RaftAppend
	case raftpb.MsgAppResp:
		return RaftAppended
	case raftpb.MsgVoteResp:
		return RaftVote
	case raftpb.MsgSnap:
		return RaftSnapshot
	}
	return "Raft"
}

// noteRequest injects a fault that waits for the arrival of a request, and watches the request if one waits for
// the response.
func (e *endpoint) noteRequest(frame []byte) {
	n := e.process.node
	e.lastKey = wire.FrameKey(frame)
	if len(n.w.armed) == 0 {
		return
	}
	q := readRequest(frame, e.isPeer)
	if slices.ContainsFunc(n.w.armed, func(f *armedFault) bool { return f.waitsFor(n, AckTrigger, q.name) }) {
		e.watched = append(e.watched, q)
	}
	n.trigger(RequestTrigger, q.name, operation{})
}

// noteReply sets what faults need to know about a request or response that is queued.
func (e *endpoint) noteReply(o *outgoingReply) {
	const sizePrefix, idBytes = 4, 4
	if len(o.parts) == 0 || len(o.parts[0].Bytes) < sizePrefix+idBytes {
		return
	}
	frame := o.parts[0].Bytes[sizePrefix:]
	if e.id.Dialed() {
		e.lastKey = wire.FrameKey(frame)
		if len(e.process.node.w.armed) > 0 {
			o.request = readRequest(frame, true)
		}
		return
	}
	id := int32(binary.BigEndian.Uint32(frame))
	i := slices.IndexFunc(e.watched, func(q watchedRequest) bool { return q.CorrelationID == id })
	if i >= 0 {
		o.request, e.watched = e.watched[i], e.watched[i+1:]
	}
}

// triggerAtSent injects a fault that waits for a request or response whose last piece was just sent.
func (e *endpoint) triggerAtSent(o *outgoingReply) {
	prefix := SendTrigger
	if !e.id.Dialed() {
		prefix = AckTrigger
		if !o.request.isAcknowledgedBy(o.sent) {
			return
		}
	}
	e.isAcknowledging = true
	e.process.node.trigger(prefix, o.request.name, operation{pipe: e.out})
	e.isAcknowledging = false
}

// isAcknowledgedBy reports whether a response, with its size prefix, has no error. A fetch must have records.
func (q watchedRequest) isAcknowledgedBy(frame []byte) bool {
	req := wire.NewRequest(q.Key)
	req.SetVersion(q.Version)
	resp, _, err := wire.ParseResponse(frame[4:], req)
	if err != nil {
		return false
	}
	fetched, isFetch := resp.(*kmsg.FetchResponse)
	if !isFetch {
		return wire.ErrorCode(resp) == 0
	}
	hasRecords := func(p kmsg.FetchResponseTopicPartition) bool { return len(p.RecordBatches) > 0 }
	return slices.ContainsFunc(fetched.Topics, func(t kmsg.FetchResponseTopic) bool {
		return slices.ContainsFunc(t.Partitions, hasRecords)
	})
}

// lag returns by how much a fault delays what the endpoint sends now.
func (e *endpoint) lag() time.Duration {
	if !e.isPeer {
		return 0
	}
	follower := e.process.node.w.nodes[e.out.to]
	switch {
	case e.id.Dialed() && e.lastKey == wire.Raft, !e.id.Dialed() && e.lastKey == wire.MetadataPull:
		return follower.metadataLag
	case !e.id.Dialed() && e.lastKey == kmsg.Fetch.Int16():
		return follower.recordLag
	case !e.id.Dialed() && e.lastKey == kmsg.AddPartitionsToTxn.Int16():
		return e.process.node.w.VerificationDelay
	}
	return 0
}

// changeLag adds to the lag of a node.
func (n *Node) changeLag(k faults.Kind, by time.Duration) {
	if k == faults.Lag {
		n.recordLag += by
	} else {
		n.metadataLag += by
	}
}
