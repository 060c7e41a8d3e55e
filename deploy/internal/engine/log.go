package engine

import (
	"strings"
	"sync"
	"time"
)

// log collects the output of a container.
type log struct {
	mu      sync.Mutex
	text    strings.Builder
	written chan struct{} // has an element after a Write
}

func newLog() *log { return &log{written: make(chan struct{}, 1)} }

func (l *log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case l.written <- struct{}{}:
	default:
	}
	return l.text.Write(p)
}

func (l *log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// WaitForLog waits until the standard output of a running container contains a text.
func (c *Container) WaitForLog(text string) {
	c.t.Helper()
	deadline := time.After(timeout)
	for !strings.Contains(c.stdout.String(), text) {
		select {
		case <-c.stdout.written:
		case <-c.exited:
			c.t.Fatalf("%s exited while the test waited for %q", c.Names[0], text)
		case <-deadline:
			c.t.Fatalf("%s has not logged %q after %v", c.Names[0], text, timeout)
		}
	}
}
