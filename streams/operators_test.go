package streams_test

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"odradek/streams"
)

func TestReprocessingJoinsEachRecordWithTheTableOfItsTime(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, _ stream) { app.Stream(other) }))
	for ms := range 3 {
		d.Send(in, "k", "order", at(ms))
		d.Send(other, "k", fmt.Sprint("price", ms), at(ms))
	}
	next := streams.New("next")
	next.Stream(in).Join(next.Table(other, store("prices")), pair).To(out)
	d.Upgrade(next)
	equal(t, d.Values(out), []string{"order&price0", "order&price1", "order&price2"})
}

func TestAJoinFindsAllRecordsOfAFrequentKey(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, s stream) {
		s.JoinWithin("join", app.Stream(other), time.Minute, func(l, _ string) string { return l }).To(out)
	}))
	var values []string
	for i := range 3000 {
		values = append(values, fmt.Sprint(i))
	}
	must(t, send(d, values...))
	d.Restart()
	d.Send(other, "k", "", at(2))
	equal(t, d.Values(out), values)
}

func TestProcessSeesItsUncommittedChanges(t *testing.T) {
	toggle := func(_ context.Context, r record, state streams.State[string, string], emit func(string, string)) error {
		if _, ok := state.Get(r.Value); ok {
			state.Delete(r.Value)
		} else {
			state.Put(r.Value, "")
		}
		keys := ""
		for key := range state.Range("a", "d") {
			keys += key
		}
		emit("", keys)
		return nil
	}
	d := streams.Test(t, build(func(_ *streams.App, s stream) { s.ProcessWith(store("s"), toggle).To(out) }))
	must(t, send(d, "b"))
	must(t, send(d, "c", "a", "d", "b"))
	equal(t, d.Values(out), []string{"b", "bc", "abc", "abc", "ac"})
	var rows []record
	for r, err := range d.Range(store("s"), "b", "d") {
		must(t, err)
		rows = append(rows, r)
	}
	equal(t, rows, []record{{Key: "c", Time: at(1)}})
}

// checkEncoding checks the default codec of a type in both directions.
func checkEncoding[T any](t *testing.T, value T, want string) {
	t.Helper()
	app, typed := streams.New("app"), streams.NewTopic[string, T]
	app.Stream(typed("in")).To(typed("out"))
	d := streams.Test(t, app)
	d.Send(typed("in"), "", value, at(1))
	d.Send(in, "", want, at(1))
	equal(t, d.Values(out), slices.Repeat([]string{want}, 2))
}

func TestDefaultCodecs(t *testing.T) {
	type name string
	checkEncoding(t, name(""), "")
	checkEncoding(t, []byte{0, 1}, "\x00\x01")
	checkEncoding(t, true, "\x01")
	checkEncoding(t, -2, "\xff\xff\xff\xff\xff\xff\xff\xfe")
	checkEncoding(t, int32(258), "\x00\x00\x01\x02")
	checkEncoding(t, math.Inf(1), "\x7f\xf0\x00\x00\x00\x00\x00\x00")
	checkEncoding(t, durationpb.New(time.Second), "\x08\x01")
	checkEncoding(t, struct{ A []int }{[]int{1}}, `{"A":[1]}`)
}

func ExampleApp_Mermaid() {
	app := streams.New("app")
	app.Stream(streams.NewTopic[string, int]("sales")).Fold(streams.NewStore[string, int]("sums"), streams.Sum)
	fmt.Print(app.Mermaid())
	// Output:
	// flowchart TD
	//   op0("Stream")
	//   op1("Fold")
	//   op0 --> op1
	//   topic0[["sales"]] --> op0
	//   op1 -.- store0[("store sums")]
}
