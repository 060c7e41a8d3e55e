package verify

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/streams"
	"odradek/streams/internal/core"
)

const (
	partitions  = 3
	joinWithin  = 400 // milliseconds, like the next three
	windowSize  = 1000
	windowGrace = 2000
	maxDisorder = 800
)

type textStream = streams.Stream[string, string]

var (
	textTopic  = streams.NewTopic[string, string]
	wordCounts = streams.NewStore[string, int]("counts")
	topics     = []string{"lines", "counts", "left", "right", "pairs", "windows"}
)

func addWordCount(app *streams.App) *streams.App {
	app.Stream(textTopic("lines")).FlatMap(strings.Fields).KeyBy("words", strings.ToLower).
		Fold(wordCounts, streams.Count).Changes().To(streams.NewTopic[string, int]("counts").JSON())
	return app
}

// addWindows adds a join and a windowed count.
func addWindows(app *streams.App, joinGrace time.Duration) *streams.App {
	left, right := app.Stream(textTopic("left")), app.Stream(textTopic("right"))
	left.JoinWithin("join", right, joinWithin*time.Millisecond, func(l, r string) string {
		return l + "&" + r
	}, streams.Grace(joinGrace)).
		To(textTopic("pairs"))
	left.Window(streams.Tumbling(windowSize*time.Millisecond).Grace(windowGrace*time.Millisecond)).
		Fold(streams.NewStore[string, int]("windows"), streams.Count).
		Final(func(key string, w streams.Span, n int) (string, string) {
			return key, fmt.Sprint(w.Start.UnixMilli(), n)
		}).
		To(textTopic("windows"))
	return app
}

// drawInput returns a record for each input topic.
func drawInput(random *rand.Rand, now int64, keys int) (outputs []core.Output) {
	for _, topic := range []string{"lines", "left", "right"} {
		key, value := fmt.Append(nil, "k", random.IntN(keys)), fmt.Append(nil, random.Uint32())
		if topic == "lines" {
			value = fmt.Append(nil, "w", random.IntN(keys), " w", random.IntN(10*keys))
		}
		outputs = append(outputs, core.Output{
			To:     core.Partition{Topic: topic, Index: core.Murmur2.Partition(key, partitions)},
			Record: core.Record{Key: key, Value: value, Time: now - random.Int64N(maxDisorder)},
		})
	}
	return outputs
}

// logs has the committed records of each topic and partition.
type logs map[string]*[partitions][]core.Record

func newLogs() logs {
	l := logs{}
	for _, topic := range topics {
		l[topic] = new([partitions][]core.Record)
	}
	return l
}

func (l logs) add(b core.Batch) {
	l[b.From.Topic][b.From.Index] = append(l[b.From.Topic][b.From.Index], b.Records...)
}

func (l logs) all(topic string) []core.Record { return slices.Concat(l[topic][:]...) }

// results has the values of each key in order.
type results map[string][]string

func (r results) add(key []byte, value ...any) {
	r[string(key)] = append(r[string(key)], fmt.Sprint(value...))
}

func (r results) sorted() results {
	for _, values := range r {
		slices.Sort(values)
	}
	return r
}

func (l logs) results(topic string) results {
	got := results{}
	for _, r := range l.all(topic) {
		got.add(r.Key, string(r.Value))
	}
	return got
}

var errWrongOutput = errors.New("wrong output")

// check compares the output with pure functions of the input.
func (l logs) check() error {
	return errors.Join(compare("counts", l.results("counts"), l.expectedCounts()),
		compare("pairs", l.results("pairs").sorted(), l.expectedPairs().sorted()),
		compare("windows", l.results("windows"), l.expectedWindows()))
}

func compare(topic string, got, want results) error {
	for _, key := range slices.Sorted(maps.Keys(want)) {
		g, w := got[key], want[key]
		for len(g) > 0 && len(w) > 0 && g[0] == w[0] {
			g, w = g[1:], w[1:]
		}
		if len(g)+len(w) > 0 {
			return fmt.Errorf("%w: %s of %s continue with %q, not %q",
				errWrongOutput, topic, key, g[:min(2, len(g))], w[:min(2, len(w))])
		}
	}
	if len(got) != len(want) || len(want) == 0 {
		return fmt.Errorf("%w: %s has %d keys; %d are expected", errWrongOutput, topic, len(got), len(want))
	}
	return nil
}

func (l logs) expectedCounts() results {
	want := results{}
	for _, r := range l.all("lines") {
		for word := range strings.FieldsSeq(string(r.Value)) {
			want.add([]byte(word), len(want[word])+1)
		}
	}
	return want
}

func (l logs) expectedPairs() results {
	want, rights := results{}, map[string][]core.Record{}
	for _, r := range l.all("right") {
		rights[string(r.Key)] = append(rights[string(r.Key)], r)
	}
	for _, left := range l.all("left") {
		for _, right := range rights[string(left.Key)] {
			if max(left.Time-right.Time, right.Time-left.Time) <= joinWithin {
				want.add(left.Key, string(left.Value), "&", string(right.Value))
			}
		}
	}
	return want
}

func (l logs) expectedWindows() results {
	want, watermark := results{}, int64(0)
	for _, r := range append(l.all("left"), l.all("right")...) {
		watermark = max(watermark, r.Time)
	}
	keys := map[int64][]string{} // by the start of the window
	for _, r := range l.all("left") {
		if start := r.Time - r.Time%windowSize; start+windowSize+windowGrace <= watermark {
			keys[start] = append(keys[start], string(r.Key))
		}
	}
	for _, start := range slices.Sorted(maps.Keys(keys)) {
		for key, n := range tally(keys[start]) {
			want.add([]byte(key), start, n)
		}
	}
	return want
}

func tally(keys []string) map[string]int {
	counts := map[string]int{}
	for _, key := range keys {
		counts[key]++
	}
	return counts
}
