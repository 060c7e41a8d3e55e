package harness

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"odradek/checker"
	"odradek/maelstrom"
)

// group is the consumer group whose offsets Maelstrom's commits are.
var group = checker.Membership{Group: "maelstrom", Generation: int32(checker.Unknown)}

// callFunc sends a request to a node and decodes the reply.
type callFunc func(kind string, fields map[string]any, reply any) error

// worker plays clients of Maelstrom's kafka workload at one node, one after the other. A client
// assigns keys, sends, polls, and commits what it has polled.
type worker struct {
	*runState
	call      callFunc
	rng       *rand.Rand
	history   *checker.History
	process   int32
	positions map[string]int64 // next offset to poll, by assigned key
	seek      map[string]bool  // the position was set by assign, not by polling
}

func topicPartition(key string) checker.TP { return checker.TP{Topic: key} }

func (w *worker) step() error {
	switch n := w.rng.IntN(40); {
	case n == 0:
		w.crash()
		return nil
	case n < 4 || len(w.positions) == 0:
		return w.assign()
	case n < 22:
		_, err := w.send()
		return err
	}
	return w.poll()
}

// crash continues as a new client without assigned keys.
func (w *worker) crash() {
	w.process = w.lastProcess.Add(1)
	w.positions, w.seek = map[string]int64{}, map[string]bool{}
}

func (w *worker) randomKey() string { return fmt.Sprint(w.rng.IntN(w.keyCount())) }

// recordFailure records the result of a failed operation. It returns err if it is not an error
// reply, since the harness itself has failed then.
func (w *worker) recordFailure(id checker.ID, err error, readOnly bool) error {
	var e *maelstrom.Error
	switch {
	case !errors.As(err, &e):
		return err
	case readOnly || e.Code.Definite():
		w.history.Fail(id, w.now(), e.Text)
	default:
		w.history.Indeterminate(id, w.now(), e.Text)
	}
	return nil
}

// isUncertain reports whether the operation may have taken effect. The client must then not be
// used again.
func isUncertain(err error) bool {
	var e *maelstrom.Error
	return errors.As(err, &e) && !e.Code.Definite()
}

// sendReply is the reply to send.
type sendReply struct{ Offset int64 }

// send sends a value to a random key, and reports whether it was acknowledged.
func (w *worker) send() (bool, error) {
	key, value := w.randomKey(), w.lastValue.Add(1)
	id := w.history.InvokeProduce(w.process, w.now(), topicPartition(key), checker.Produce{
		Producer: checker.Unknown,
		Acks:     -1,
		Records:  []checker.Record{{Offset: checker.Unknown, Timestamp: checker.Unknown, Value: checker.Value(value)}},
	})
	var r sendReply
	if err := w.call("send", map[string]any{"key": key, "msg": value}, &r); err != nil {
		if isUncertain(err) {
			defer w.crash()
		}
		return false, w.recordFailure(id, err, false)
	}
	w.history.OKProduce(id, w.now(), r.Offset)
	return true, nil
}

// assign assigns up to three random keys, with positions at the beginning or at the committed
// offsets.
func (w *worker) assign() error {
	previous := w.positions
	w.positions, w.seek = map[string]int64{}, map[string]bool{}
	for range 1 + w.rng.IntN(3) {
		key := w.randomKey()
		w.positions[key], w.seek[key] = 0, true
	}
	if w.rng.IntN(3) == 0 {
		return nil
	}
	committed, err := w.fetchCommitted()
	for key := range w.positions {
		if next, known := previous[key]; known {
			w.positions[key] = next
		} else if last, known := committed[key]; known {
			w.positions[key] = last + 1
		}
	}
	return err
}

// fetchCommitted returns the committed offsets of the assigned keys.
func (w *worker) fetchCommitted() (map[string]int64, error) {
	ids := map[string]checker.ID{}
	var keys []string
	for key := range w.positions {
		keys = append(keys, key)
		ids[key] = w.history.InvokeOffsetFetch(w.process, w.now(), topicPartition(key), group, checker.Unknown)
	}
	var r struct{ Offsets map[string]int64 }
	err := w.call("list_committed_offsets", map[string]any{"keys": keys}, &r)
	for key, id := range ids {
		last, known := r.Offsets[key]
		switch {
		case err != nil:
			if err := w.recordFailure(id, err, true); err != nil {
				return nil, err
			}
		case known:
			w.history.OKOffsetFetch(id, w.now(), last+1, "")
		default:
			w.history.OKOffsetFetch(id, w.now(), checker.Unknown, "")
		}
	}
	return r.Offsets, nil
}
