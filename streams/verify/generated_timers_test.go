package verify

import (
	"context"
	"fmt"

	"odradek/streams"
)

// deadlines sends the number of a key's records in each half second, by a timer.
func (g *generator) deadlines(s generated) generated {
	const period = 500
	type state = streams.State[string, int]
	slot := func(key string, deadline int64) string { return fmt.Sprint(key, deadline) }
	deadline := func(time int64) int64 { return time - time%period + period + g.disorder }
	name := g.name("timers")
	stream := s.stream.ProcessWithTimers(streams.NewStore[string, int](name),
		func(_ context.Context, r streams.Record[string, string], counts state, _ func(string, string)) error {
			at := deadline(r.Time.UnixMilli())
			n, _ := counts.Get(slot(r.Key, at))
			counts.Put(slot(r.Key, at), n+1)
			counts.SetTimer(streams.Timer[string]{Key: r.Key, Time: r.Time.Add(ms(at - r.Time.UnixMilli()))})
			return nil
		},
		func(_ context.Context, timer streams.Timer[string], counts state, emit func(string, string)) error {
			key := slot(timer.Key, timer.Time.UnixMilli())
			n, _ := counts.Get(key)
			counts.Delete(key)
			emit(timer.Key, combine(key, fmt.Sprint(n)))
			return nil
		})
	model := func(l logs) (rows []row) {
		counts := map[row]int{}
		for _, r := range s.model(l) {
			counts[row{key: r.key, time: deadline(r.time)}]++
		}
		for r, n := range counts {
			r.value = combine(slot(r.key, r.time), fmt.Sprint(n))
			rows = append(rows, r)
		}
		return rows
	}
	return generated{stream: stream.Repartition(name), model: model}
}
