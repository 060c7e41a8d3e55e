package main

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// clientLog stores the log of the producer's client, to explain long outages.
type clientLog struct {
	mu    sync.Mutex
	lines []logEntry
}

type logEntry struct {
	at   time.Time
	text string
}

// Level and Log implement kgo.Logger. Messages of all levels are kept.
func (d *clientLog) Level() kgo.LogLevel { return kgo.LogLevelDebug }

func (d *clientLog) Log(_ kgo.LogLevel, msg string, pairs ...any) {
	var b strings.Builder
	b.WriteString(msg)
	for i := 0; i+1 < len(pairs); i += 2 {
		fmt.Fprintf(&b, "; %v: %v", pairs[i], pairs[i+1])
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lines = append(d.lines, logEntry{time.Now(), b.String()})
}

// print prints the messages between two times, with the time since the first.
func (d *clientLog) print(w io.Writer, from, to time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range d.lines {
		if e.at.After(from) && e.at.Before(to) {
			fmt.Fprintf(w, "  %6.3f %s\n", e.at.Sub(from).Seconds(), e.text)
		}
	}
}
