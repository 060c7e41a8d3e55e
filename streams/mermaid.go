package streams

import (
	"fmt"
	"slices"
	"strings"

	"odradek/streams/internal/core"
)

// Mermaid returns the topology as a Mermaid flowchart of topics, operators and stores.
func (a *App) Mermaid() string {
	a.topology().Finish()
	t, lines := a.topology(), []string{"flowchart TD"}
	add := func(format string, args ...any) { lines = append(lines, "  "+fmt.Sprintf(format, args...)) }
	id := func(op *core.Operator) int { return slices.Index(t.Operators, op) }
	var topics []string
	topic := func(name string) string {
		if !slices.Contains(topics, name) {
			topics = append(topics, name)
		}
		return fmt.Sprintf("topic%d[[%q]]", slices.Index(topics, name), name)
	}
	for i, op := range t.Operators {
		add("op%d(%q)", i, op.Name)
		for _, parent := range op.Parents {
			add("op%d --> op%d", id(parent), i)
		}
	}
	for _, s := range t.Sources {
		for _, r := range s.Readers {
			add("%s --> op%d", topic(s.Topic), id(r.Operator))
		}
	}
	for _, s := range t.Sinks {
		add("op%d --> %s", id(s.Operator), topic(s.Topic))
	}
	for i, s := range t.Stores {
		for _, op := range s.Operators {
			add("op%d -.- store%d[(%q)]", id(op), i, strings.ReplaceAll(s.Schema.Name, "`", ""))
		}
	}
	return strings.Join(lines, "\n") + "\n"
}
