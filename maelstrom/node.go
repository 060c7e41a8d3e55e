package maelstrom

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	jepsen "github.com/jepsen-io/maelstrom/demo/go"
)

// Node speaks Maelstrom's protocol for this process.
type Node struct {
	ID      string
	Nodes   []string // all nodes of the cluster, including this one, in the order of init
	Network *Network

	in           lineReader
	outbox       *outbox
	initRequest  Message // is answered when the node is ready
	initHeader   header
	log          func(string)
	writerResult chan error
	requestSlots chan struct{} // one element for each request in progress
}

// DefaultAckTimeout is the time after which a connection is closed if the peer does not
// acknowledge.
const DefaultAckTimeout = 3 * time.Second

// Times after which a request is no longer answered. Maelstrom's clients wait 5 s for a reply, and
// 10 s for that to init. Then they may leave the network, and Maelstrom never again reads from a
// node that has written to a missing client.
const (
	replyTimeout     = requestTimeout + 500*time.Millisecond
	initReplyTimeout = 9500 * time.Millisecond
)

// maxConcurrentRequests is the maximum number of client requests in progress.
const maxConcurrentRequests = 4096

// Join reads messages until init names this node and its cluster. Ready acknowledges init. Earlier
// requests get an error reply. log must be safe for concurrent use. Join returns io.EOF if the
// input ends before init.
func Join(in io.Reader, out io.Writer, timeout time.Duration, log func(string)) (*Node, error) {
	n := &Node{
		in:           newLineReader(in),
		outbox:       newOutbox(out),
		log:          log,
		writerResult: make(chan error, 1),
		requestSlots: make(chan struct{}, maxConcurrentRequests),
	}
	go func() { n.writerResult <- n.outbox.writeMessages() }()
	for n.Network == nil {
		m, h, err := n.nextMessage()
		if err != nil {
			n.outbox.close()
			return nil, errors.Join(err, <-n.writerResult)
		}
		if h.Type == "init" {
			n.init(m, h, timeout)
		} else {
			n.rejectBeforeInit(m, h)
		}
	}
	return n, nil
}

// nextMessage returns the next valid message. Invalid ones are logged, and get an error reply if
// possible.
func (n *Node) nextMessage() (Message, header, error) {
	for {
		line, err := n.in.next()
		if err != nil && err != errLineTooLong {
			return Message{}, header{}, err
		}
		m, h, bad := Message{}, header{}, err
		if err == nil {
			m, h, bad = decode(line)
		}
		h.received = time.Now()
		if bad == nil {
			return m, h, nil
		}
		n.log("ignored an invalid message: " + bad.Error())
		if m.Src != "" && h.wantsReply() {
			n.reply(m, h, nil, newError(MalformedRequest, "%v", bad))
		}
	}
}

func (n *Node) init(m Message, h header, timeout time.Duration) {
	var b jepsen.InitMessageBody
	if err := json.Unmarshal(m.Body, &b); err != nil || !slices.Contains(b.NodeIDs, b.NodeID) {
		n.reply(m, h, nil, newError(MalformedRequest, "node_id %q is not among node_ids %q", b.NodeID, b.NodeIDs))
		return
	}
	n.ID, n.Nodes = b.NodeID, b.NodeIDs
	n.Network = newNetwork(n.ID, n.Nodes, timeout, n.outbox)
	n.initRequest, n.initHeader = m, h
}

// Ready acknowledges init. Maelstrom's clients and partitions start when all nodes have done so.
func (n *Node) Ready() {
	if late := time.Since(n.initHeader.received); late > initReplyTimeout {
		n.log(fmt.Sprintf("ready only %v after init: Maelstrom has given up", late.Round(time.Millisecond)))
	}
	n.reply(n.initRequest, n.initHeader, nil, nil)
}

// rejectBeforeInit answers a message that arrived before init with an error.
func (n *Node) rejectBeforeInit(m Message, h header) {
	var g segment
	if h.Type == streamType && json.Unmarshal(m.Body, &g) == nil && g.Seq > 0 {
		g = segment{Type: streamType, ID: g.ID, Dialer: !g.Dialer, Reset: true}
		n.outbox.enqueue(outboundMessage{src: m.Dest, dest: m.Src, seg: &g})
		return
	}
	n.reply(m, h, nil, newError(TemporarilyUnavailable, "the node is not initialized yet"))
}

// Handler answers a request. The fields are added to the reply beside "type" and "in_reply_to".
// An error of another type than *Error is sent as Crash, which leaves open whether the operation
// took effect.
type Handler func(ctx context.Context, body json.RawMessage) (fields any, err error)

// Serve dispatches messages until the input ends. Each client request runs its handler in a
// goroutine. Then Serve closes the Network and waits for the handlers. It returns nil at the end
// of the input, or the first read or write error.
func (n *Node) Serve(ctx context.Context, handlers map[string]Handler) error {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	all.Go(func() { n.Network.run(ctx) })
	err := n.dispatch(ctx, handlers, &all)
	cancel()
	all.Wait()
	n.outbox.close()
	if err == io.EOF {
		err = nil
	}
	return errors.Join(err, <-n.writerResult)
}

func (n *Node) dispatch(ctx context.Context, handlers map[string]Handler, all *sync.WaitGroup) error {
	for {
		m, h, err := n.nextMessage()
		if err != nil {
			return err
		}
		if h.Type == streamType {
			n.handleSegment(m)
			continue
		}
		if h.InReplyTo != nil {
			continue // this node sends no requests
		}
		handle := handlers[h.Type]
		if handle == nil {
			n.reply(m, h, nil, newError(NotSupported, "unsupported request type %q", h.Type))
			continue
		}
		n.handleRequest(ctx, all, m, h, handle)
	}
}

func (n *Node) handleSegment(m Message) {
	var g segment
	if err := json.Unmarshal(m.Body, &g); err != nil {
		n.log(fmt.Sprintf("ignored an invalid segment from %s: %v", m.Src, err))
		return
	}
	if m.Src != n.ID && slices.Contains(n.Nodes, m.Src) {
		n.Network.deliver(m.Src, &g)
	}
}

func (n *Node) handleRequest(ctx context.Context, all *sync.WaitGroup, m Message, h header, handle Handler) {
	select {
	case n.requestSlots <- struct{}{}:
	default:
		n.reply(m, h, nil, newError(TemporarilyUnavailable, "too many concurrent requests"))
		return
	}
	all.Go(func() {
		fields, err := handle(ctx, m.Body)
		n.reply(m, h, fields, err)
		<-n.requestSlots
	})
}

// reply sends the reply to a request. It does nothing if the sender expects none, or none any more.
func (n *Node) reply(m Message, h header, fields any, err error) {
	if !h.wantsReply() {
		return
	}
	kind := h.Type + "_ok"
	if err != nil {
		var reply *Error
		if !errors.As(err, &reply) {
			reply = newError(Crash, "%v", err)
		}
		kind, fields = "error", reply
	}
	body, err := encodeReply(kind, *h.MsgID, fields)
	if err != nil {
		n.log("cannot encode a reply: " + err.Error())
		return
	}
	timeout := replyTimeout
	if h.Type == "init" {
		timeout = initReplyTimeout
	}
	n.outbox.enqueue(outboundMessage{src: m.Dest, dest: m.Src, body: body, expires: h.received.Add(timeout)})
}
