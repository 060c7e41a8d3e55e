package verify

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"odradek/streams"
	"odradek/streams/internal/core"
)

// The functions in this file compute results from complete lists. They know no watermarks and no tasks.

// row is a record, with the source record that decides its order at equal times.
type row struct {
	key, value string
	time       int64
	topic      string // left is declared before right
	partition  int
	offset     int64
	isDeletion bool
}

func (l logs) rows(topic string) (rows []row) {
	for partition, log := range l[topic] {
		for _, r := range log {
			if string(r.Value) != closingValue {
				rows = append(rows,
					row{string(r.Key), string(r.Value), r.Time, topic, partition, r.Offset, r.Value == nil})
			}
		}
	}
	return rows
}

func oneRecordIn(topic string) logs {
	l := newLogs()
	l[topic][0] = []core.Record{{Key: []byte("k"), Value: []byte("v"), Time: 1000}}
	return l
}

func sortRows(rows []row) []row {
	slices.SortFunc(rows, func(a, b row) int {
		return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.topic, b.topic), a.partition-b.partition,
			cmp.Compare(a.offset, b.offset))
	})
	return rows
}

func mapRows(rows []row, change func(*row)) []row {
	for i := range rows {
		change(&rows[i])
	}
	return rows
}

// window is the aggregate of a key.
type window struct {
	key              string
	start, end, last int64
	sum              uint64
}

func (w *window) row() row {
	span := streams.Span{Start: time.UnixMilli(w.start), End: time.UnixMilli(w.end)}
	return row{key: w.key, value: windowValue(w.key, span, w.sum), time: w.last}
}

func windowRows(in []row, size, advance int64, add func(uint64, string) uint64) (rows []row) {
	windows := map[window]*window{}
	for _, r := range sortRows(in) {
		for start := r.time - r.time%advance; start+size > r.time; start -= advance {
			id := window{key: r.key, start: start, end: start + size}
			if windows[id] == nil {
				windows[id] = new(id)
			}
			windows[id].sum, windows[id].last = add(windows[id].sum, r.value), r.time
		}
	}
	for _, w := range windows {
		rows = append(rows, w.row())
	}
	return rows
}

func sessionRows(in []row, gap int64, add func(uint64, string) uint64) (rows []row) {
	var all []*window
	latest := map[string]*window{}
	for _, r := range sortRows(in) {
		w := latest[r.key]
		if w == nil || r.time-w.end > gap {
			w = &window{key: r.key, start: r.time}
			all, latest[r.key] = append(all, w), w
		}
		w.sum, w.end, w.last = add(w.sum, r.value), r.time, r.time
	}
	for _, w := range all {
		rows = append(rows, w.row())
	}
	return rows
}

func lookupRows(in []row, l logs, key func(key, value string) string) []row {
	updates := sortRows(l.rows("lines"))
	return mapRows(in, func(r *row) {
		var found *string
		for _, u := range updates {
			if u.key != key(r.key, r.value) || u.time > r.time {
				continue
			}
			found = &u.value
			if u.isDeletion {
				found = nil
			}
		}
		r.value = combineOptional(r.value, found)
	})
}

func joinRows(left, right []row, before, after int64) (rows []row) {
	for _, l := range left {
		n := len(rows)
		for _, r := range right {
			if r.key == l.key && r.time >= l.time-before && r.time <= l.time+after {
				rows = append(rows, row{key: l.key, value: combine(l.value, r.value), time: max(l.time, r.time)})
			}
		}
		if len(rows) == n {
			rows = append(rows, row{key: l.key, value: combineOptional(l.value, nil), time: l.time})
		}
	}
	return rows
}

func describeRows(rows []row) results {
	r := results{}
	for _, row := range rows {
		r.add([]byte(row.key), row.time, " ", row.value)
	}
	return r.sorted()
}

// check compares the output with the function of the input.
func (g *generator) check(l logs) error {
	if err := compare("pairs", describeRows(l.rows("pairs")), describeRows(g.output.model(l))); err != nil {
		return fmt.Errorf("%v: %w", g, err)
	}
	return nil
}

// drawRecords returns the input of a generated topology, in the order of a clock. Keys are skewed. The
// streams are behind that clock by up to the disorder. Without ties all times differ.
func drawRecords(random *rand.Rand, start, disorder int64, hasTies bool) (records []core.Output) {
	now, used := start, map[int64]bool{}
	for range 150 + random.IntN(150) {
		now += 10 * random.Int64N(6)
		topic, at := []string{"left", "left", "right", "lines"}[random.IntN(4)], now
		if topic != "lines" {
			at -= 10 * random.Int64N(disorder/10+1)
		}
		if used[at] && !hasTies {
			continue
		}
		used[at] = true
		key, value := fmt.Append(nil, "k", random.IntN(1+random.IntN(generatedKeys))), fmt.Append(nil, random.Uint32())
		if topic == "lines" && random.IntN(6) == 0 {
			value = nil
		}
		to := core.Partition{Topic: topic, Index: core.Murmur2.Partition(key, partitions)}
		records = append(records, core.Output{To: to, Record: core.Record{Key: key, Value: value, Time: at}})
	}
	return records
}

// closingRecords have a time after all results of the records.
func closingRecords(records []core.Output) (closing []core.Output) {
	for _, p := range partitionsOf("left", "right", "lines") {
		r := core.Record{Value: []byte(closingValue), Time: records[len(records)-1].Time + 20_000}
		closing = append(closing, core.Output{To: p, Record: r})
	}
	return closing
}
