// Package logs writes the log of a node, as text or as JSON.
//
//	machines (env.Log), host --> Write --> at or above the logger's level? --> within its limit? --> one line
//	machine 0 (env.LogLevels) --> SetLevels ------^
//
// Messages contain names that clients have chosen. So each is escaped and shortened here, in both formats.
package logs

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"odradek/node/env"
)

// Writer writes messages. It is safe for concurrent use.
type Writer struct {
	mu     sync.Mutex
	out    io.Writer
	isJSON bool
	levels env.LogLevels
	limit  kindLimit
}

// entry is a message in the format "json".
type entry struct {
	Time    string `json:"time"`
	Level   string `json:"level"`
	Logger  string `json:"logger"`
	Message string `json:"message"`
}

// New returns a Writer of text with the default levels.
func New(out io.Writer) *Writer { return &Writer{out: out, levels: env.DefaultLogLevels} }

// SetFormat selects "json", an object on each line. Any other format is text.
func (w *Writer) SetFormat(format string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isJSON = format == "json"
}

// IsJSON reports whether the format is "json".
func (w *Writer) IsJSON() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.isJSON
}

// SetLevels replaces the levels of the loggers.
func (w *Writer) SetLevels(levels env.LogLevels) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.levels = levels
}

// Write writes a message, unless it is below the level of its logger.
func (w *Writer) Write(m env.Log) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if m.Level < w.levels.Of(m.Logger) {
		return
	}
	for _, summary := range w.limit.endWindow(time.Now()) {
		w.write(summary)
	}
	if w.limit.admit(m) {
		w.write(m)
	}
}

// Announce writes a message whatever the levels are. It is for lines that other programs wait for.
func (w *Writer) Announce(text string) { w.force(env.Log{Level: env.Info, Text: text}) }

// Fatal writes why the process exits, whatever the levels are.
func (w *Writer) Fatal(err error) { w.force(env.Log{Level: env.Fatal, Text: err.Error()}) }

func (w *Writer) force(m env.Log) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.write(m)
}

// write ignores errors: there is no other place to report them.
func (w *Writer) write(m env.Log) {
	now := time.Now().Format(time.RFC3339Nano)
	m.Text = sanitize(m)
	if w.isJSON {
		_ = json.NewEncoder(w.out).Encode(entry{now, m.Level.Name(), env.LoggerNames[m.Logger], m.Text})
		return
	}
	fmt.Fprintf(w.out, "%s %-5s %s\n", now, m.Level.Name(), strings.ReplaceAll(m.Text, "\n", "\n\t"))
}
