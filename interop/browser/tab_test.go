//go:build interop

package browser

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"odradek/checker/report"
)

var screenshots = flag.String("screenshots", "", "write screenshots to this directory")

// tab is a page that is open in a browser of its own. Its methods end the test on an error.
type tab struct {
	t    *testing.T
	ctx  context.Context
	size int64 // of the file
}

// findBrowser returns the path of a browser, and skips the test if there is none.
func findBrowser(t *testing.T) string {
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Skip("this machine has no Chromium")
	return ""
}

// open writes the page of a run and opens it. Anything on the browser's console fails the test: an exception, or an
// attempt to load something.
func open(t *testing.T, run report.Run) *tab {
	options := append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]), chromedp.ExecPath(findBrowser(t)),
		chromedp.DisableGPU, chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
		chromedp.Flag("no-sandbox", os.Geteuid() == 0))
	var page strings.Builder
	if err := report.Write(&page, run); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(file, []byte(page.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	ctx, stopBrowser := chromedp.NewExecAllocator(ctx, options...)
	t.Cleanup(stopBrowser)
	ctx, closeTab := chromedp.NewContext(ctx)
	b := &tab{t, ctx, int64(page.Len())}
	console, consoleEnded := chromedp.Console(ctx), make(chan struct{})
	go func() {
		defer close(consoleEnded)
		for message, err := range console {
			if err != nil {
				return
			}
			t.Errorf("console: %v", message)
		}
	}()
	t.Cleanup(func() {
		closeTab()
		<-consoleEnded
	})
	b.do(chromedp.EmulateViewport(1440, 900), chromedp.Navigate("file://"+file))
	return b
}

func (b *tab) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, steps...); err != nil {
		b.t.Fatal(err)
	}
}

// evaluate returns the value of an expression after the next frame. In it, state is the State of the page.
func evaluate[T any](b *tab, expression string) T {
	b.t.Helper()
	script := `started.then(async state => { await new Promise(requestAnimationFrame); return ` + expression + ` })`
	value, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatalf("%s: %v", expression, err)
	}
	return value
}

func (b *tab) nextFrame() { evaluate[bool](b, "true") }

// wantText fails unless the first element that a selector finds shows all texts.
func (b *tab) wantText(selector string, texts ...string) {
	b.t.Helper()
	shown := evaluate[string](b, fmt.Sprintf("document.querySelector(%q).innerText", selector))
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			b.t.Errorf("%s lacks %q: %.2000s", selector, text, shown)
		}
	}
}

// point is a place in the window.
type point struct{ X, Y float64 }

// find returns the middle of the last thing on the timeline for which a condition on its target holds.
func (b *tab) find(condition string) point {
	b.t.Helper()
	return evaluate[point](b, `(() => {
		const {painter, canvas} = state.timeline, corner = canvas.getBoundingClientRect();
		const t = painter.targets.findLast(({target}) => `+condition+`);
		return {X: corner.x + t.x + t.width / 2, Y: corner.y + t.y + t.height / 2};
	})()`)
}

func (b *tab) clickAt(p point) { b.do(chromedp.MouseClickXY(p.X, p.Y)) }

func (b *tab) click(selector string) { b.do(chromedp.Click(chromedp.CSS(selector))) }

// wheel turns the wheel of the mouse, and waits until the page has got the event. A negative distance zooms in.
func (b *tab) wheel(p point, distance float64) {
	evaluate[bool](b, `!!(window.turned = new Promise(done => addEventListener('wheel', done, {once: true})))`)
	b.do(chromedp.MouseEvent(input.DispatchMouseEventTypeMouseWheel, p.X, p.Y, func(e *input.DispatchMouseEventParams) {
		e.DeltaX, e.DeltaY = 1, distance // Chromium needs both, and a zero is not sent
	}))
	evaluate[bool](b, `!!await turned`)
}

func (b *tab) drag(from point, distance float64, keys ...chromedp.Modifier) {
	options := []chromedp.MouseOption{chromedp.ButtonLeft, chromedp.ButtonModifiers(keys...)}
	b.do(chromedp.MouseEvent(input.DispatchMouseEventTypeMousePressed, from.X, from.Y, options...),
		chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, from.X+distance, from.Y, options...),
		chromedp.MouseEvent(input.DispatchMouseEventTypeMouseReleased, from.X+distance, from.Y, options...))
	b.nextFrame()
}

// view returns the first and the last time in the view.
func (b *tab) view() (from, to time.Duration) {
	times := evaluate[[]float64](b, `[state.timeline.start, state.timeline.end].map(x => state.model.axis.time(x))`)
	return time.Duration(times[0]), time.Duration(times[1])
}

// label is a text on the canvas of the lanes.
type label struct {
	Text        string
	X, Y, Width float64
}

// wantLabels draws the timeline. It fails if labels overlap or leave the canvas, or unless each text is in one.
func (b *tab) wantLabels(texts ...string) {
	b.t.Helper()
	labels := evaluate[[]label](b, `(() => {
		const labels = [], context = state.timeline.canvas.getContext('2d');
		context.fillText = (Text, X, Y) => labels.push({Text, X, Y, Width: context.measureText(Text).width});
		state.timeline.draw();
		delete context.fillText;
		state.timeline.draw();
		return labels;
	})()`)
	width := evaluate[float64](b, `state.timeline.painter.width`)
	for i, l := range labels {
		if l.X < 0 || l.X+l.Width > width {
			b.t.Errorf("%+v is cut off", l)
		}
		for _, other := range labels[:i] {
			if max(l.Y-other.Y, other.Y-l.Y) < 11 && l.X < other.X+other.Width && other.X < l.X+l.Width {
				b.t.Errorf("%+v overlaps %+v", l, other)
			}
		}
	}
	for _, text := range texts {
		if !slices.ContainsFunc(labels, func(l label) bool { return strings.Contains(l.Text, text) }) {
			b.t.Errorf("no label has %q", text)
		}
	}
}

// screenshot keeps what the window shows, if the flag -screenshots is set.
func (b *tab) screenshot(name string) {
	if *screenshots == "" {
		return
	}
	b.nextFrame()
	image, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
	if err == nil {
		err = os.MkdirAll(*screenshots, 0o755)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(*screenshots, name+".png"), image, 0o644)
	}
	if err != nil {
		b.t.Fatal(err)
	}
}
