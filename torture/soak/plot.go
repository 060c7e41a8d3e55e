package main

import (
	"fmt"
	"strings"
)

const plotFile = "soak.svg"

// The layout of the plot, in pixels. It has a panel for each measure.
const (
	panelColumns = 3
	panelWidth   = 300
	panelHeight  = 170
	gridLeft     = 45 // within a panel
	gridTop      = 30
	gridWidth    = 240
	gridHeight   = 112

	gridLines  = 4  // above the bottom
	linePoints = 60 // each is the median of its part of the run
)

// nodeColours begins with that of noNode.
var nodeColours = []string{"#444", "#2b6cb0", "#2f855a", "#c05621"}

// plot returns an SVG with all measures over time. The last panel is the legend.
func plot(r recording) string {
	var svg strings.Builder
	beginPanel := func(i int) {
		fmt.Fprintf(&svg, `<g transform="translate(%d,%d)">`+"\n",
			i%panelColumns*panelWidth+gridLeft, i/panelColumns*panelHeight+gridTop)
	}
	for i, m := range measures {
		beginPanel(i)
		drawPanel(&svg, r, m)
		svg.WriteString("</g>\n")
	}
	beginPanel(len(measures))
	for _, node := range allNodes {
		label := "is never restarted"
		if node == killedNode {
			label = "is killed again and again"
		}
		fmt.Fprintf(&svg, `<text y="%d" fill="%s">node %d %s</text>`+"\n", 18*node, nodeColours[node], node, label)
	}
	return fmt.Sprintf(
		`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="sans-serif" font-size="11">`+
			`<rect width="100%%" height="100%%" fill="white"/>`+"\n%s</g>\n</svg>\n",
		panelColumns*panelWidth+10, (len(measures)/panelColumns+1)*panelHeight, svg.String())
}

// drawPanel draws a line for each node. The origin is the top left corner of the grid.
func drawPanel(svg *strings.Builder, r recording, m measure) {
	lines, highest := map[int][]point{}, 0.0
	for _, node := range m.nodes {
		for i, values := range r.split(seriesKey{m.name, node}, linePoints) {
			if len(values) > 0 {
				p := point{(float64(i) + 0.5) * r.seconds / linePoints, median(values) / m.unit}
				lines[node], highest = append(lines[node], p), max(highest, p.value)
			}
		}
	}
	step := gridStep(highest)
	fmt.Fprintf(svg, `<text y="-10" font-weight="bold">%s</text>`+"\n", m.title)
	for i := range gridLines + 1 {
		y := gridHeight - i*gridHeight/gridLines
		fmt.Fprintf(svg, `<line x2="%d" y1="%d" y2="%[2]d" stroke="#888" stroke-width="0.3"/>`, gridWidth, y)
		fmt.Fprintf(svg, `<text x="-6" y="%d" text-anchor="end">%.5g</text>`, y+4, float64(i)*step)
		fmt.Fprintf(svg, `<text x="%d" y="%d" text-anchor="middle">%.0f min</text>`+"\n",
			i*gridWidth/gridLines, gridHeight+16, float64(i)*r.seconds/60/gridLines)
	}
	for _, node := range m.nodes {
		fmt.Fprintf(svg, `<polyline fill="none" stroke="%s" points="`, nodeColours[node])
		for _, p := range lines[node] {
			fmt.Fprintf(svg, "%.0f,%.1f ", gridWidth*p.seconds/r.seconds, gridHeight*(1-p.value/(step*gridLines)))
		}
		svg.WriteString(`"/>` + "\n")
	}
}

// gridStep returns the smallest round distance between the lines of the grid with which a value fits.
func gridStep(highest float64) float64 {
	for unit := 0.1; ; unit *= 10 {
		for _, step := range []float64{unit, 1.5 * unit, 2 * unit, 3 * unit, 5 * unit} {
			if step*gridLines >= highest {
				return step
			}
		}
	}
}
