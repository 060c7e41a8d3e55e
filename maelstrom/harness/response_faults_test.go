package harness

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"odradek/maelstrom"
)

// responseFault simulates a faulty node: it modifies some requests to a correct node, or their
// responses.
type responseFault struct {
	description string
	anomaly     string // name of the anomaly that the checker must report
	inject      func(l *faultInjector, kind string, fields map[string]any, reply any) error
}

// faultInjector applies one fault between the workers and their nodes.
type faultInjector struct {
	callFunc
	requests *atomic.Int64
}

// isDue reports whether to inject the fault into a request of this type. Every fifth request of the
// type faulty gets it.
func (l *faultInjector) isDue(requestType, faulty string) bool {
	return requestType == faulty && l.requests.Add(1)%5 == 4
}

var responseFaults = []responseFault{
	{"an acknowledged send is dropped", "lost-write",
		func(l *faultInjector, kind string, fields map[string]any, reply any) error {
			if !l.isDue(kind, "send") {
				return l.callFunc(kind, fields, reply)
			}
			var r pollReply
			err := l.callFunc("poll", map[string]any{"offsets": map[string]any{fields["key"].(string): 0}}, &r)
			reply.(*sendReply).Offset = int64(len(r.Msgs[fields["key"].(string)]))
			return err
		}},
	{"an aborted send is stored", "failed-read",
		func(l *faultInjector, kind string, fields map[string]any, reply any) error {
			err := l.callFunc(kind, fields, reply)
			if err == nil && l.isDue(kind, "send") {
				return &maelstrom.Error{Code: maelstrom.Abort, Text: "no"}
			}
			return err
		}},
	{"a send is stored twice", "duplicate",
		func(l *faultInjector, kind string, fields map[string]any, reply any) error {
			if l.isDue(kind, "send") {
				_ = l.callFunc(kind, fields, nil)
			}
			return l.callFunc(kind, fields, reply)
		}},
	{"the offset before is acknowledged", "inconsistent-offsets",
		func(l *faultInjector, kind string, fields map[string]any, reply any) error {
			err := l.callFunc(kind, fields, reply)
			if got, is := reply.(*sendReply); is && got.Offset > 0 && l.isDue(kind, "send") {
				got.Offset--
			}
			return err
		}},
	{"a poll begins too early", "nonmonotonic-poll",
		func(l *faultInjector, kind string, fields map[string]any, reply any) error {
			if l.isDue(kind, "poll") {
				for key, from := range fields["offsets"].(map[string]int64) {
					fields["offsets"].(map[string]int64)[key] = max(from-1, 0)
				}
			}
			return l.callFunc(kind, fields, reply)
		}},
	{"a poll descends", "int-nonmonotonic-poll",
		func(l *faultInjector, kind string, fields map[string]any, reply any) error {
			err := l.callFunc(kind, fields, reply)
			if r, is := reply.(*pollReply); is { // all of them: few polls return more than one record
				for _, pairs := range r.Msgs {
					slices.Reverse(pairs)
				}
			}
			return err
		}},
}

func TestResponseFaultsAreFound(t *testing.T) {
	for i, fault := range responseFaults {
		t.Run(fault.description, func(t *testing.T) {
			t.Parallel()
			o := shortOptions(t, 1, uint64(i))
			o.Duration, o.FinalReadTimeout = 2*time.Second, time.Second
			turn := new(atomic.Int64)
			o.Intercept = func(next callFunc) callFunc {
				l := &faultInjector{callFunc: next, requests: turn}
				return func(kind string, fields map[string]any, reply any) error {
					return fault.inject(l, kind, fields, reply)
				}
			}
			out, err := Run(o)
			if err != nil {
				t.Fatal(err)
			}
			t.Log(out.Result.Counts)
			if out.Result.Count(fault.anomaly) == 0 {
				t.Fatalf("%s was not found: %v", fault.anomaly, out)
			}
		})
	}
}
