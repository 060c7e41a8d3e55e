package checker

import (
	"bytes"
	"io"
	"testing"
)

// benchmarkHistory returns a history of n operations on 8 partitions: pipelined, idempotent
// produces of four records each, and two consumers of each partition.
func benchmarkHistory(n int) *History {
	h := NewHistory()
	value, at := Value(0), int64(0)
	type load struct{ end, sequence, first, second int64 }
	loads := make([]load, 8)
	log := make([][]Record, 8)
	for i := 0; i < n; i++ {
		k := i % 8
		l, tp := &loads[k], TP{"t", int32(k)}
		at += 100
		switch i / 8 % 3 {
		case 0:
			var sent []Record
			for j := range int64(4) {
				value++
				sent = append(sent, Record{Unknown, at, value})
				log[k] = append(log[k], Record{l.end + j, at, value})
			}
			id := h.InvokeProduce(int32(k), at, tp,
				Produce{Producer: int64(k), Sequence: int32(l.sequence), Acks: -1, Records: sent})
			h.OKProduce(id, at+90, l.end)
			l.end += 4
		case 1:
			fetchNext(h, int32(8+k), at, tp, &l.first, log[k])
		case 2:
			fetchNext(h, int32(16+k), at, tp, &l.second, log[k])
		}
	}
	return h
}

// fetchNext adds a fetch from an offset to the end of the log, and moves the offset there.
func fetchNext(h *History, process int32, at int64, tp TP, from *int64, log []Record) {
	id := h.InvokeFetch(process, at, tp, Fetch{From: *from})
	h.OKFetch(id, at+70, FetchResult{Records: log[*from:], HighWatermark: int64(len(log)), LogStart: 0})
	*from = int64(len(log))
}

// BenchmarkCheckOfAMillionOperations should take about a second for each iteration.
func BenchmarkCheckOfAMillionOperations(b *testing.B) {
	h := benchmarkHistory(1_000_000)
	for b.Loop() {
		if r := Check(h, Options{}); !r.Valid() {
			b.Fatal(r)
		}
	}
}

func BenchmarkPorcupineOnTenThousandOperations(b *testing.B) {
	h := benchmarkHistory(10_000)
	for b.Loop() {
		if r := CheckWithPorcupine(h, Options{}); !r.Valid() || r.Stats.Windows == 0 {
			b.Fatal(r)
		}
	}
}

func BenchmarkWriteLinesOfAMillionOperations(b *testing.B) {
	h := benchmarkHistory(1_000_000)
	for b.Loop() {
		if err := h.WriteLines(io.Discard); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkReadLinesOfAMillionOperations(b *testing.B) {
	var lines bytes.Buffer
	if err := benchmarkHistory(1_000_000).WriteLines(&lines); err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(lines.Len()))
	for b.Loop() {
		if _, err := ReadLines(bytes.NewReader(lines.Bytes())); err != nil {
			b.Fatal(err)
		}
	}
}
