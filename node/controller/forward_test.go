package controller

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/message"
	"odradek/node/wire"
)

// listWithTags returns a request with unknown tags. With 5,000 it is accepted only if padding follows it.
func listWithTags(tags uint32) *kmsg.ListPartitionReassignmentsRequest {
	req := kmsg.NewPtrListPartitionReassignmentsRequest()
	for i := range tags {
		req.UnknownTags.Set(i, nil)
	}
	return req
}

// forward forwards the request of a tenant. The error code of the response is appended to codes.
func (n *testNode) forward(req kmsg.Request, codes *[]int16) { n.forwardFrom("User:a", req, codes) }

func (n *testNode) forwardFrom(principal string, req kmsg.Request, codes *[]int16) {
	n.Do(func() {
		q := message.ForwardRequest{From: &wire.Sender{Principal: principal}, Req: req, Size: 1 << 20}
		n.Forward(q, func(resp kmsg.Response) {
			*codes = append(*codes, wire.ErrorCode(resp))
		})
	})
}

func TestRequestsOfClientsDoNotUseTheLinkOfRaftAndHeartbeats(t *testing.T) {
	n := newTestNode(t, "")
	n.Do(func() { n.log.Send(2, []byte("raft"), nil) })
	n.Do(func() { n.registration.sendHeartbeat(0) })
	n.forward(listWithTags(0), new([]int16))
	sent := effectsOf[*env.Reply](n)
	if len(sent) != 3 || sent[0].Conn != sent[1].Conn || sent[2].Conn == sent[0].Conn {
		t.Errorf("%d requests were sent, after %v", len(sent), effectsOf[env.Dial](n))
	}
}

func TestARequestThatTheControllerWouldNotReadIsNotForwarded(t *testing.T) {
	large := listWithTags(0)
	large.UnknownTags.Set(0, make([]byte, wire.DefaultFrameLimits.Other-30))
	for _, req := range []kmsg.Request{listWithTags(5000), large} {
		n := newTestNode(t, "")
		var codes []int16
		n.forward(req, &codes)
		if sent := len(effectsOf[*env.Reply](n)); sent > 0 || !slices.Equal(codes, []int16{kerr.InvalidRequest.Code}) {
			t.Errorf("%d requests were sent, and the client got %v", sent, codes)
		}
	}
}

func TestTheTimeoutOfOneClientDoesNotEndTheRequestsOfOthers(t *testing.T) {
	n := newTestNode(t, "")
	var short, long []int16
	hurried := listWithTags(0)
	hurried.TimeoutMillis = 1
	n.forward(hurried, &short)
	n.forward(listWithTags(0), &long)
	n.Elapsed += time.Second
	n.Deliver(env.Wake{})
	link := effectsOf[env.Dial](n)[0].Conn
	for id := range int32(2) {
		n.Deliver(&env.Request{Conn: link, Frame: wire.AppendResponse(nil, id+1, hurried.ResponseKind())[4:]})
	}
	if !slices.Equal(short, []int16{kerr.RequestTimedOut.Code}) || !slices.Equal(long, []int16{0}) {
		t.Errorf("the clients got %v and %v", short, long)
	}
}

func TestAnInvalidResponseFailsOnlyItsRequest(t *testing.T) {
	n := newTestNode(t, "")
	var codes []int16
	req := listWithTags(0)
	n.forward(req, &codes)
	n.forward(req, &codes)
	link := effectsOf[env.Dial](n)[0].Conn
	n.Deliver(&env.Request{Conn: link, Frame: wire.AppendResponse(nil, 1, req.ResponseKind())[4:10]},
		&env.Request{Conn: link, Frame: wire.AppendResponse(nil, 2, req.ResponseKind())[4:]})
	if !slices.Equal(codes, []int16{kerr.RequestTimedOut.Code, 0}) {
		t.Errorf("the clients got %v", codes)
	}
}

func TestAForwardedRequestThatCannotBeDecodedGetsAnError(t *testing.T) {
	truncated := wire.Forward(wire.Sender{}, 7, listWithTags(0))
	truncated.Frame = truncated.Frame[:len(truncated.Frame)-3]
	for want, req := range map[*kerr.Error]kmsg.Request{
		kerr.InvalidRequest: truncated,
		kerr.NotController:  wire.Forward(wire.Sender{}, 7, listWithTags(5000)),
	} {
		n := newTestNode(t, "")
		n.Deliver(env.ConnOpened{Conn: 1}, requestOn(1, req))
		if closed := effectsOf[env.CloseConn](n); len(closed) > 0 {
			t.Fatal(closed)
		}
		resp, id, err := wire.ParseResponse(effectsOf[*env.Reply](n)[0].Parts[0].Bytes[4:], listWithTags(0))
		if err != nil || id != 7 || wire.ErrorCode(resp) != want.Code {
			t.Errorf("%+v, correlation id %d, %v; want %v", resp, id, err, want)
		}
	}
}

func TestOneClientCannotFillTheBacklog(t *testing.T) {
	n := newTestNode(t, "")
	var codes []int16
	hurried := listWithTags(0)
	hurried.TimeoutMillis = 1
	for range 1000 {
		n.forwardFrom(wire.Anonymous, hurried, &codes)
		n.Elapsed += time.Millisecond
	}
	n.Deliver(env.Wake{})
	if sent := len(effectsOf[*env.Reply](n)); sent != maxBacklog/2>>20 || len(codes) != 1000 {
		t.Errorf("%d requests were forwarded, %d answered", sent, len(codes))
	}
	if !n.forwarder.backlog.hasRoom(wire.Sender{Principal: "User:b"}, 1<<20) {
		t.Error("another client is refused")
	}
	n.Deliver(env.ConnClosed{Conn: effectsOf[env.Dial](n)[0].Conn})
	if n.forwarder.backlog.total != 0 || len(n.forwarder.backlog.byClient) != 0 {
		t.Errorf("%+v is left", n.forwarder.backlog)
	}
}

func TestAnAdministratorFindsOnlyAFewRequestsOfATenantAheadOfItsOwn(t *testing.T) {
	n := newTestNode(t, "")
	var codes []int16
	for range 50 {
		n.forward(listWithTags(0), &codes)
	}
	n.forwardFrom(wire.Anonymous, listWithTags(0), new([]int16))
	if sent := len(effectsOf[*env.Reply](n)); sent != maxTenantRequests+1 {
		t.Fatalf("%d requests were forwarded", sent)
	}
	link := effectsOf[env.Dial](n)[0].Conn
	for id := range int32(51) {
		n.Deliver(&env.Request{Conn: link, Frame: wire.AppendResponse(nil, id+1, listWithTags(0).ResponseKind())[4:]})
	}
	if !slices.Equal(codes, make([]int16, 50)) || len(n.forwarder.backlog.byClient) != 0 {
		t.Errorf("the tenant got %v, and %+v is left", codes, n.forwarder.backlog)
	}
}

func TestATenantCannotFillTheLinkWithRequestsThatTimeOut(t *testing.T) {
	n := newTestNode(t, "")
	var codes []int16
	hurried := listWithTags(0)
	hurried.TimeoutMillis = 1
	for range 50 {
		n.forward(hurried, &codes)
		n.Elapsed += 100 * time.Millisecond
		n.Deliver(env.Wake{})
	}
	n.Deliver(env.ConnClosed{Conn: effectsOf[env.Dial](n)[0].Conn})
	if sent := len(effectsOf[*env.Reply](n)); sent != maxTenantRequests || len(codes) != 50 {
		t.Errorf("%d requests were forwarded, %d answered", sent, len(codes))
	}
}
