package controller

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/controller/active"
	"odradek/node/controller/metalog"
	"odradek/node/local"
	"odradek/node/wire"
)

// router passes a request to the active controller, on this node or on another one. It makes one attempt.
type router struct {
	node   *local.Node
	access accessRules
	active *active.Controller
	peers  *metalog.Peers
}

// request sends a request of this node or, with from, of one of its clients. After the errors NOT_CONTROLLER and
// machine.ErrUnreachable the request had no effect; after others this is unknown.
func (r router) request(from *wire.Sender, req kmsg.Request, timeout time.Duration, done func(kmsg.Response, error)) {
	if r.active.IsActive() {
		r.decide(from, req, func(resp kmsg.Response, err *kerr.Error) {
			if err != nil {
				done(nil, err)
				return
			}
			done(resp, nil)
		})
		return
	}
	r.peers.Forward(from, req, timeout, done)
}

// serve handles the request of another node or of a tool. It is not forwarded: the sender has to find the active
// controller.
func (r router) serve(from *wire.Sender, req kmsg.Request, done func(kmsg.Response)) {
	if r.active.IsActive() {
		r.decide(from, req, func(resp kmsg.Response, err *kerr.Error) {
			if err != nil {
				resp = wire.ErrorResponse(req, err.Code)
			}
			done(resp)
		})
		return
	}
	if req.Key() == int16(kmsg.DescribeQuorum) { // the error has a message for each partition
		if allowed := r.access.authorize(from, req); allowed.Request == nil {
			done(allowed.Refusal)
			return
		}
	}
	done(wire.ErrorResponse(req, kerr.NotController.Code))
}

// decide passes the allowed part of a request to the active controller of this node.
func (r router) decide(from *wire.Sender, req kmsg.Request, done func(kmsg.Response, *kerr.Error)) {
	allowed := r.access.authorize(from, req)
	if allowed.Request == nil {
		done(allowed.Refusal, nil)
		return
	}
	r.active.Handle(from, allowed.Request, func(resp kmsg.Response, err *kerr.Error) {
		done(r.access.edited(from, allowed.Edits, resp), err)
	})
}
