package harness

import (
	"fmt"
	"time"

	"odradek/checker"
)

// defaultFinalReadTimeout bounds how long a healed cluster may take until all acknowledged records
// can be read.
const defaultFinalReadTimeout = 30 * time.Second

// readToEnd reads every key from its beginning to its end, at the first node.
func (r *testRun) readToEnd() error {
	ends := r.knownEnds()
	w := r.newWorker(r.cluster.nodeNames[0])
	w.crash()
	r.annotations = append(r.annotations, checker.Annotation{At: r.now(), Kind: checker.FinalRead})
	for key := range ends {
		w.positions[key], w.seek[key] = 0, true
	}
	until := time.Now().Add(r.FinalReadTimeout)
	for {
		last, err := w.pollOnce()
		if err != nil {
			return err
		}
		behind := w.unreadKey(ends)
		if behind == "" && len(last) == 0 {
			return nil
		}
		if time.Now().After(until) {
			return fmt.Errorf("%v after the network was healed, key %s is read only up to %d of %d",
				r.FinalReadTimeout, behind, w.positions[behind], ends[behind])
		}
		if len(last) == 0 {
			time.Sleep(100 * time.Millisecond)
		}
	}
}

// knownEnds returns the end of each key's log, as far as the history shows it; 0 for keys without
// records.
func (r *testRun) knownEnds() map[string]int64 {
	ends := map[string]int64{}
	for i := range r.keyCount() {
		ends[fmt.Sprint(i)] = 0
	}
	for _, w := range r.workers {
		for id := range w.history.Len() {
			op := w.history.Op(checker.ID(id))
			key := op.TP.Topic
			if op.Outcome != checker.OK {
				continue
			}
			if op.Kind == checker.ProduceOp {
				ends[key] = max(ends[key], op.Offset+1)
			}
			for _, rec := range op.Records {
				ends[key] = max(ends[key], rec.Offset+1)
			}
		}
	}
	return ends
}

// unreadKey returns a key that has not been read to its known end, or "".
func (w *worker) unreadKey(ends map[string]int64) string {
	for key, end := range ends {
		if w.positions[key] < end {
			return key
		}
	}
	return ""
}
