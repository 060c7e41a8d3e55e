package harness

import (
	"maps"

	"odradek/checker"
)

// pollReply is the reply to poll.
type pollReply struct {
	Msgs map[string][][2]int64
}

// poll reads new records of the assigned keys and commits their offsets.
func (w *worker) poll() error {
	last, err := w.pollOnce()
	if err != nil || len(last) == 0 {
		return err
	}
	ids := map[string]checker.ID{}
	for key, offset := range last {
		ids[key] = w.history.InvokeOffsetCommit(w.process, w.now(), topicPartition(key),
			checker.Commit{Membership: group, Node: checker.Unknown, Offset: offset + 1})
	}
	err = w.call("commit_offsets", map[string]any{"offsets": last}, nil)
	for _, id := range ids {
		if err == nil {
			w.history.OK(id, w.now())
		} else if bad := w.recordFailure(id, err, false); bad != nil {
			return bad
		}
	}
	if isUncertain(err) {
		w.crash()
	}
	return nil
}

// pollOnce polls once and returns the last offset received, by key.
func (w *worker) pollOnce() (map[string]int64, error) {
	ids := map[string]checker.ID{}
	for key, from := range w.positions {
		ids[key] = w.history.InvokeFetch(w.process, w.now(), topicPartition(key),
			checker.Fetch{From: from, Seek: w.seek[key]})
	}
	var r pollReply
	err := w.call("poll", map[string]any{"offsets": maps.Clone(w.positions)}, &r)
	last := map[string]int64{}
	for key, id := range ids {
		if err != nil {
			if bad := w.recordFailure(id, err, true); bad != nil {
				return nil, bad
			}
			continue
		}
		got := checker.FetchResult{HighWatermark: checker.Unknown, LogStart: checker.Unknown}
		for _, pair := range r.Msgs[key] {
			got.Records = append(got.Records,
				checker.Record{Offset: pair[0], Timestamp: checker.Unknown, Value: checker.Value(pair[1])})
			last[key] = max(last[key], pair[0])
		}
		w.history.OKFetch(id, w.now(), got)
		w.seek[key] = false
		if len(got.Records) > 0 {
			w.positions[key] = last[key] + 1
		}
	}
	return last, nil
}
