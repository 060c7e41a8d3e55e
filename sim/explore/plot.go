package main

import (
	"fmt"
	"html"
	"os"
	"strings"
)

// bar is one or more consecutive sweeps of default seeds. It has the date and the commit of the last one.
type bar struct {
	date, commit string
	runs, alarms int
}

// rate returns the alarms in 10,000 seeds.
func (b bar) rate() float64 { return 10_000 * float64(b.alarms) / float64(b.runs) }

// Sweeps are joined until a bar has minRuns, since the rate of a few seeds says little, and until maxBars suffice.
const (
	minRuns = 2500
	maxBars = 10
)

// bars returns the sweeps of default seeds. Those of other campaigns have other rates, and are left out.
func bars(lines []line) (all []bar) {
	total := 0
	for _, l := range lines {
		if len(l.flags) == 0 {
			total += l.runs
		}
	}
	for _, l := range lines {
		if len(l.flags) > 0 {
			continue
		}
		if len(all) == 0 || all[len(all)-1].runs >= max(minRuns, total/maxBars+1) {
			all = append(all, bar{})
		}
		b := &all[len(all)-1]
		*b = bar{l.date, l.commit, b.runs + l.runs, b.alarms + len(l.alarms)}
	}
	return all
}

// The layout of the plot, in pixels.
const (
	plotLeft    = 45  // where the grid begins
	plotBottom  = 230 // where the bars stand
	columnWidth = 84
	barWidth    = 44
	gridHeight  = 36 // between two lines of the grid
	gridLines   = 5  // above the bottom
)

// plot returns an SVG with the rate of alarms in the order of time.
func plot(lines []line) string {
	all := bars(lines)
	step := gridStep(all)
	right := plotLeft + columnWidth*max(len(all), 5)
	var svg strings.Builder
	text := func(x, y int, anchor, content string) {
		fmt.Fprintf(&svg, `<text x="%d" y="%d" text-anchor="%s">%s</text>`+"\n",
			x, y, anchor, html.EscapeString(content))
	}
	text(10, 20, "start", "Alarms in 10,000 new default seeds, the oldest sweeps first")
	for i := range gridLines + 1 {
		y := plotBottom - i*gridHeight
		fmt.Fprintf(&svg, `<line x1="%d" x2="%d" y1="%d" y2="%[3]d" stroke="#888" stroke-width="0.3"/>`,
			plotLeft, right, y)
		text(plotLeft-6, y+4, "end", fmt.Sprint(i*step))
	}
	for i, b := range all {
		x, height := plotLeft+columnWidth*i+columnWidth/2, 10_000*b.alarms*gridHeight/(b.runs*step)
		fmt.Fprintf(&svg, `<rect x="%d" y="%d" width="%d" height="%d" fill="#2b6cb0"/>`,
			x-barWidth/2, plotBottom-height, barWidth, height)
		text(x, plotBottom-height-5, "middle", fmt.Sprintf("%.1f", b.rate()))
		for row, label := range []string{b.date, b.commit, fmt.Sprintf("%d of %d", b.alarms, b.runs)} {
			text(x, plotBottom+16+14*row, "middle", label)
		}
	}
	return fmt.Sprintf(
		`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="sans-serif" font-size="11">`+
			`<rect width="100%%" height="100%%" fill="white"/>`+"\n%s</svg>\n", right+15, plotBottom+56, svg.String())
}

// gridStep returns the smallest round distance between the lines of the grid with which all bars fit.
func gridStep(all []bar) int {
	highest := 0.0
	for _, b := range all {
		highest = max(highest, b.rate())
	}
	for unit := 1; ; unit *= 10 {
		for _, step := range []int{unit, 2 * unit, 5 * unit} {
			if float64(step*gridLines) >= highest {
				return step
			}
		}
	}
}

func writePlot() error {
	lines, err := readRecord(recordFile)
	if err != nil {
		return err
	}
	return os.WriteFile(plotFile, []byte(plot(lines)), 0o644)
}
