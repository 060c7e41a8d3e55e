package broker

import (
	"cmp"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/meta"
)

// producerIDs hands out producer ids from blocks that the shard gets from the controller (KIP-730).
type producerIDs struct {
	machine          *machine.Machine
	image            *meta.Image
	sendToController controllerSender

	current   idRange
	spare     idRange // used when current is empty
	requested bool    // a request for a block is in flight
	waiting   []func(id int64, code int16)
}

// idRange has the ids from next up to end, which is not included.
type idRange struct{ next, end int64 }

func (r idRange) len() int64 { return r.end - r.next }

// producerIDReserve is how many ids are left when the next block is requested.
const producerIDReserve = 100

// assign calls done with the next producer id when there is one, or with -1 and an error code.
func (p *producerIDs) assign(done func(id int64, code int16)) {
	if id, ok := p.take(); ok {
		done(id, 0)
		return
	}
	p.waiting = append(p.waiting, done)
}

// take returns an unused producer id. It returns false if the next block has not arrived yet. In a cluster with
// transactions it requests that block early, because their coordinators cannot wait for it.
func (p *producerIDs) take() (id int64, ok bool) {
	if p.current.len() == 0 {
		p.current, p.spare = p.spare, idRange{}
	}
	ok = p.current.len() > 0
	if ok {
		id = p.current.next
		p.current.next++
	}
	isLow := p.current.len() < cmp.Or(p.machine.Out.Knobs.ProducerIDReserve, producerIDReserve)
	if !ok || (isLow && p.image.Topic(meta.TransactionsTopic) != nil) {
		p.requestBlock()
	}
	return id, ok
}

// requestBlock requests a block from the controller, unless there is a spare one.
func (p *producerIDs) requestBlock() {
	if !p.requested && p.spare.len() == 0 {
		p.requested = true
		p.sendToController(kmsg.NewPtrAllocateProducerIDsRequest(), p.handleBlock)
	}
}

// handleBlock takes a new block from the controller's response, and serves the requests that wait for it.
func (p *producerIDs) handleBlock(resp kmsg.Response) {
	waiting := p.waiting
	p.waiting, p.requested = nil, false
	block, ok := resp.(*kmsg.AllocateProducerIDsResponse)
	if ok && block.ErrorCode == 0 && block.ProducerIDStart <= math.MaxInt64-int64(block.ProducerIDLen) {
		p.spare = idRange{block.ProducerIDStart, block.ProducerIDStart + int64(block.ProducerIDLen)}
		for _, done := range waiting {
			p.assign(done)
		}
		return
	}
	for _, done := range waiting {
		done(-1, kerr.CoordinatorLoadInProgress.Code) // the client sends the request again
	}
}
