package main

import (
	_ "embed"
	"fmt"
	"strings"
)

// pageText is the page, with a name in double braces for each part that is made from the results.
//
//go:embed report_page.txt
var pageText string

// page returns the Markdown page. plot is the name of the file with its plot.
func (r *report) page(plot string) string {
	parts := []string{"{{plot}}", plot, "{{simulations}}", r.simulationTable()}
	if l := r.MetadataLimit; l != nil {
		parts = append(parts, "{{limit}}", formatNumber(float64(l.Partitions)), "{{refusal}}", wrap(l.Refusal),
			"{{limit costs}}", l.table())
	}
	for _, kind := range loadKinds {
		parts = append(parts, "{{"+kind.name+"}}", r.loadTable(kind.name))
	}
	return strings.NewReplacer(parts...).Replace(pageText)
}

// figure is a row of the tables, and perhaps a panel of the plot.
type figure struct {
	name  string
	value func(m measurement) float64
	wall  func(m measurement) float64 // shown beside value; nil: there is none
}

func phaseFigure(name string, of func(m measurement) cost) figure {
	return figure{
		name:  name + ", CPU s",
		value: func(m measurement) float64 { return of(m).CPU },
		wall:  func(m measurement) float64 { return of(m).Wall },
	}
}

// idleRate returns the CPU time of a phase in ms for each second.
func idleRate(c cost) float64 { return 1000 * c.CPU / c.Wall }

var (
	idleCPU  = figure{name: "idle, CPU ms per s", value: func(m measurement) float64 { return idleRate(m.Idle) }}
	memory   = figure{name: "idle, memory in MB", value: func(m measurement) float64 { return m.Idle.MB }}
	creation = phaseFigure("creation", func(m measurement) cost { return m.Create })
	failover = phaseFigure("failover", func(m measurement) cost { return m.Failover })
	restart  = phaseFigure("restart", func(m measurement) cost { return m.Restart })
	busyP99  = figure{name: "busy partition, p99 in ms", value: func(m measurement) float64 { return m.P99 }}

	tableFigures = []figure{
		idleCPU,
		{
			name:  "idle with a node down, CPU ms per s",
			value: func(m measurement) float64 { return idleRate(m.NodeDown) },
		},
		memory,
		creation,
		failover,
		phaseFigure("recovery", func(m measurement) cost { return m.Recovery }),
		restart,
		busyP99,
		{name: "busy partition, CPU ms per record", value: func(m measurement) float64 {
			return 1000 * m.Busy.CPU / float64(m.Records)
		}},
		{name: "load average of the machine", value: func(m measurement) float64 { return m.LoadAverage }},
	}
)

// of returns the measurements of a load.
func (r *report) of(load string) (found []measurement) {
	for _, m := range r.Measurements {
		if m.Load == load {
			found = append(found, m)
		}
	}
	return found
}

// loadTable returns a table with a column for each measurement of a load.
func (r *report) loadTable(load string) string {
	rows := [][]string{{"size"}}
	for _, m := range r.of(load) {
		title := formatNumber(float64(m.Size))
		if m.System == "kafka" {
			title = "Kafka, " + title
		}
		rows[0] = append(rows[0], title)
	}
	for _, f := range tableFigures {
		row := []string{f.name}
		if f.wall != nil {
			row[0] += " (wall s)"
		}
		for _, m := range r.of(load) {
			cell := formatNumber(f.value(m))
			if f.wall != nil {
				cell += " (" + formatNumber(f.wall(m)) + ")"
			}
			row = append(row, cell)
		}
		rows = append(rows, row)
	}
	return formatTable(rows)
}

// simulationTable returns a table with a column for each number of brokers.
func (r *report) simulationTable() string {
	var rows [][]string
	add := func(name string, value func(s simulation) float64) {
		row := []string{name}
		for _, s := range r.Simulations {
			row = append(row, formatNumber(value(s)))
		}
		rows = append(rows, row)
	}
	addPhase := func(name string, of func(s simulation) counts) {
		add(name+", virtual s", func(s simulation) float64 { return of(s).Seconds })
		add(name+", messages of Fetch", func(s simulation) float64 { return float64(of(s).Fetches) })
		add(name+", other messages", func(s simulation) float64 { return float64(of(s).Messages - of(s).Fetches) })
		add(name+", steps", func(s simulation) float64 { return float64(of(s).Steps) })
	}
	add("brokers", func(s simulation) float64 { return float64(s.Brokers) })
	addPhase("idle", func(s simulation) counts { return s.Idle })
	addPhase("failover", func(s simulation) counts { return s.Failover })
	addPhase("rolling restart", func(s simulation) counts { return s.RollingRestart })
	return formatTable(rows)
}

// table returns the costs of the phases.
func (l *metadataLimit) table() string {
	row := func(name string, c cost) []string {
		return []string{name, formatNumber(c.CPU), formatNumber(c.Wall), formatNumber(c.MB)}
	}
	return formatTable([][]string{
		{"three nodes", "CPU s", "wall s", "memory in MB"}, row("create the partitions", l.Fill),
		row("fence a broker", l.Failover), row("restart a node", l.Restart),
	})
}

// wrap returns a message as a block of code, with a line for each of its parts.
func wrap(message string) string {
	return "    " + strings.NewReplacer(". ", ".\n    ", ": ", ":\n    ").Replace(message)
}

// formatTable returns rows as a Markdown table, of which the first is the header.
func formatTable(rows [][]string) string {
	var lines []string
	for i, row := range rows {
		lines = append(lines, "| "+strings.Join(row, " | ")+" |")
		if i == 0 {
			lines = append(lines, "|---|"+strings.Repeat("--:|", len(row)-1))
		}
	}
	return strings.Join(lines, "\n")
}

// formatNumber returns two significant digits of a small number, and a large one with commas.
func formatNumber(x float64) string {
	if x < 10 {
		return fmt.Sprintf("%.2g", x)
	}
	text := fmt.Sprintf("%.0f", x)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}
