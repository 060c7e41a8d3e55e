package logs

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/node/env"
)

// Clients can cause at most maxOfKind messages of one kind in each window.
const (
	maxOfKind = 100
	window    = 10 * time.Second
)

// kindLimit keeps clients from filling the log. Each kind has its own limit, so a flood hides no other message.
type kindLimit struct {
	end    time.Time
	byKind map[string]*kindCount // in the current window
}

// kindCount counts the messages of one kind.
type kindCount struct {
	count int
	last  env.Log
}

// admit counts a message, and reports whether it may be written.
func (l *kindLimit) admit(m env.Log) bool {
	if m.Kind == "" {
		return true
	}
	if l.byKind[m.Kind] == nil {
		l.byKind[m.Kind] = &kindCount{}
	}
	c := l.byKind[m.Kind]
	c.count, c.last = c.count+1, m
	return c.count <= maxOfKind
}

// endWindow begins a new window if that is due, and returns a message for each kind of which some were dropped.
func (l *kindLimit) endWindow(now time.Time) (summaries []env.Log) {
	if now.Before(l.end) {
		return nil
	}
	for _, kind := range slices.Sorted(maps.Keys(l.byKind)) {
		if c := l.byKind[kind]; c.count > maxOfKind {
			c.last.Text += fmt.Sprintf(" (the last of %d similar messages that were not logged)", c.count-maxOfKind)
			summaries = append(summaries, c.last)
		}
	}
	l.end, l.byKind = now.Add(window), map[string]*kindCount{}
	return summaries
}
