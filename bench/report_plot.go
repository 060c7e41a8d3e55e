package main

import (
	"fmt"
	"html"
	"math"
	"strings"
)

// The plot has two bars for each row of the summary, on a logarithmic scale: the ratio of the figures, and that of
// the CPU times.
//
//	franz-go produces       ===|         0.80
//	                           |=======  2.10
//	                      0.5  1  2  4
const (
	plotLabels     = 220 // width of the labels in pixels
	plotHalfWidth  = 240 // pixels from 1 to plotMaxRatio, and from 1 to 1/plotMaxRatio
	plotMaxRatio   = 16.0
	plotLineHeight = 14 // height of a bar with its gap in pixels
	plotTop        = 62 // height of the legend in pixels

	figureColour = "#2b6cb0"
	cpuColour    = "#c05621"
)

// plot returns an SVG with the ratios of the summary.
func (r report) plot() string {
	var b strings.Builder
	text := func(x, y int, anchor, colour, text string) {
		fmt.Fprintf(&b, `<text x="%d" y="%d" text-anchor="%s" fill="%s">%s</text>`+"\n",
			x, y, anchor, colour, html.EscapeString(text))
	}
	text(10, 18, "start", figureColour, "■ throughput, latency or memory")
	text(10, 34, "start", cpuColour, "■ CPU time of the broker per record")
	text(xPosition(1)-10, plotTop-10, "end", "black", "← Kafka is better")
	text(xPosition(1)+10, plotTop-10, "start", "black", "Odradek is better →")
	y := plotTop
	for _, c := range r.compare(summary) {
		text(plotLabels-10, y+plotLineHeight+2, "end", "black", c.label)
		drawBar(&b, y, c.row.ratio(kafka), figureColour)
		if cpu := c.entry.find(c.detail, cpuPerRecord); cpu != nil {
			drawBar(&b, y+plotLineHeight, cpu.ratio(kafka), cpuColour)
		}
		y += 2*plotLineHeight + 8
	}
	for x := 1 / plotMaxRatio; x <= plotMaxRatio; x *= 2 {
		fmt.Fprintf(&b, `<line x1="%[1]d" x2="%[1]d" y1="%d" y2="%d" stroke="#888" stroke-width="%g"/>`,
			xPosition(x), plotTop, y, map[bool]float64{true: 1.5, false: 0.3}[x == 1])
		text(xPosition(x), y+14, "middle", "black", fmt.Sprint(x))
	}
	return fmt.Sprintf(
		`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="sans-serif" font-size="12">`+
			`<rect width="100%%" height="100%%" fill="white"/>`+"\n%s</svg>\n",
		plotLabels+2*plotHalfWidth+60, y+24, b.String())
}

// xPosition returns the position of a ratio in pixels.
func xPosition(ratio float64) int {
	share := math.Log2(max(1/plotMaxRatio, min(plotMaxRatio, ratio))) / math.Log2(plotMaxRatio)
	return plotLabels + plotHalfWidth + int(math.Round(share*plotHalfWidth))
}

// drawBar draws nothing for the ratio 0, which is unknown.
func drawBar(b *strings.Builder, y int, ratio float64, colour string) {
	if ratio == 0 {
		return
	}
	from, to := xPosition(1), xPosition(ratio)
	fmt.Fprintf(b, `<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/><text x="%d" y="%d">%.2f</text>`+"\n",
		min(from, to), y, max(from, to)-min(from, to), plotLineHeight-2, colour, max(from, to)+4, y+10, ratio)
}
