package replicas

import "odradek/node/storage"

// fetchedFrame is the buffer of the last Fetch response. Logs write its batches without a copy, and their journal
// keeps them until its next frame. So the buffer can take another response only when all of them are flushed. In any
// other case, such as a truncation, it is left to the garbage collector.
type fetchedFrame struct {
	bytes []byte // nil: there is nothing to reuse
	loans []storage.Loan
}

// reset replaces the frame, which is then not reused.
func (x *fetchedFrame) reset(bytes []byte) {
	clear(x.loans)
	x.bytes, x.loans = bytes, x.loans[:0]
}

// lendTo is called before a log may get batches of the frame. log may be nil.
func (x *fetchedFrame) lendTo(log *storage.Log) {
	if log != nil {
		x.loans = append(x.loans, storage.NewLoan(log))
	}
}

// take returns the frame if nothing refers to it, and otherwise nil. It forgets the frame in both cases.
func (x *fetchedFrame) take() []byte {
	frame := x.bytes
	for _, loan := range x.loans {
		if !loan.HasEnded() {
			frame = nil
		}
	}
	x.reset(nil)
	return frame
}
