package main

import (
	"fmt"
	"math"
	"strings"
)

// The plot has a panel for each of some figures, with a line for each load and system. Both scales are logarithmic.
const (
	panelWidth, panelHeight = 300, 220 // in pixels, with the margins
	panelColumns            = 3
	marginLeft, marginRight = 48, 28
	marginTop, marginBottom = 26, 24
	legendHeight            = 46

	minPlotSize, maxPlotSize = 100, 100_000
	minPlotValue             = 0.01 // the resolution of the results
)

var (
	plotFigures = []figure{idleCPU, memory, busyP99, creation, failover, restart}
	loadColours = []string{"#2b6cb0", "#c05621", "#2f855a", "#805ad5"} // in the order of loadKinds
)

// plot returns an SVG with the figures against the size.
func (r *report) plot() string {
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="sans-serif" `+
		`font-size="11"><rect width="100%%" height="100%%" fill="white"/>`+"\n",
		panelColumns*panelWidth, legendHeight+len(plotFigures)/panelColumns*panelHeight)
	for i, kind := range loadKinds {
		fmt.Fprintf(&b, `<text x="%d" y="18" fill="%s" font-weight="bold">%s</text>`+"\n",
			marginLeft+i*170, loadColours[i], kind.title)
	}
	fmt.Fprintf(&b, `<text x="%d" y="36">Filled dots: Odradek. Rings and dashes: Kafka. `+
		`The size is on the horizontal axis.</text>`+"\n", marginLeft)
	for i, f := range plotFigures {
		fmt.Fprintf(&b, `<g transform="translate(%d %d)">`+"\n",
			i%panelColumns*panelWidth, legendHeight+i/panelColumns*panelHeight)
		r.drawPanel(&b, f)
		b.WriteString("</g>\n")
	}
	return b.String() + "</svg>\n"
}

// scale maps values between two powers of ten to pixels.
type scale struct {
	low, high int     // exponents
	from, to  float64 // their pixels
}

// scaleFor returns the smallest scale that has the values between least and most.
func scaleFor(least, most, from, to float64) scale {
	const tolerance = 1e-9 // for powers of ten
	low := int(math.Floor(math.Log10(least) + tolerance))
	return scale{low, max(low+1, int(math.Ceil(math.Log10(most)-tolerance))), from, to}
}

func (s scale) pixel(value float64) float64 {
	return s.from + (s.to-s.from)*(math.Log10(max(value, minPlotValue))-float64(s.low))/float64(s.high-s.low)
}

func (r *report) drawPanel(b *strings.Builder, f figure) {
	fmt.Fprintf(b, `<text x="%d" y="16" font-weight="bold">%s</text>`+"\n", marginLeft, f.name)
	if len(r.Measurements) == 0 {
		return
	}
	least, most, smallest, largest := math.Inf(1), minPlotValue, minPlotSize, maxPlotSize
	for _, m := range r.Measurements {
		least, most = min(least, max(f.value(m), minPlotValue)), max(most, f.value(m))
		smallest, largest = min(smallest, m.Size), max(largest, m.Size)
	}
	x := scaleFor(float64(smallest), float64(largest), marginLeft, panelWidth-marginRight)
	y := scaleFor(least, most, panelHeight-marginBottom, marginTop)
	drawGrid(b, x, y)
	for i, kind := range loadKinds {
		drawLines(b, r.of(kind.name), loadColours[i], func(m measurement) (float64, float64) {
			return x.pixel(float64(m.Size)), y.pixel(f.value(m))
		})
	}
}

func drawGrid(b *strings.Builder, x, y scale) {
	for exponent := x.low; exponent <= x.high; exponent++ {
		value := math.Pow10(exponent)
		fmt.Fprintf(b, `<path d="M%.0[1]f %.0[2]fV%.0[3]f" stroke="#ddd"/>`+
			`<text x="%.0[1]f" y="%.0[4]f" text-anchor="middle">%[5]s</text>`+"\n",
			x.pixel(value), y.from, y.to, y.from+14, formatNumber(value))
	}
	for exponent := y.low; exponent <= y.high; exponent++ {
		value := math.Pow10(exponent)
		fmt.Fprintf(b, `<path d="M%.0[1]f %.0[2]fH%.0[3]f" stroke="#ddd"/>`+
			`<text x="%.0[4]f" y="%.0[2]f" dy="4" text-anchor="end">%[5]s</text>`+"\n",
			x.from, y.pixel(value), x.to, x.from-5, formatNumber(value))
	}
}

// drawLines draws the measurements of one load, and connects those of each system.
func drawLines(b *strings.Builder, all []measurement, colour string, point func(measurement) (x, y float64)) {
	for i, m := range all {
		x, y := point(m)
		fill, dashes := colour, "none"
		if m.System == "kafka" {
			fill, dashes = "white", "4 3"
		}
		if i+1 < len(all) && all[i+1].System == m.System {
			nextX, nextY := point(all[i+1])
			fmt.Fprintf(b, `<path d="M%.0f %.0fL%.0f %.0f" stroke="%s" stroke-dasharray="%s"/>`,
				x, y, nextX, nextY, colour, dashes)
		}
		fmt.Fprintf(b, `<circle cx="%.0f" cy="%.0f" r="3" stroke="%s" fill="%s"/>`+"\n", x, y, colour, fill)
	}
}
