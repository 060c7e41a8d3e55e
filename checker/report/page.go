package report

import (
	"compress/gzip"
	"embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"html/template"
	"io"
	"strings"
)

//go:embed page
var files embed.FS

var scripts = []string{"time", "model", "painter", "lanes", "charts", "timeline", "panels", "main"}

// page is the input of the template page/page.html.
type page struct {
	Verdict verdict
	Command string
	Facts   []Fact
	Style   template.CSS
	Script  template.JS
	Data    template.HTML // base64 needs no escapes
}

// Write writes the page about a run.
func Write(w io.Writer, run Run) error {
	d, err := newData(&run)
	if err != nil {
		return err
	}
	packed, err := pack(d)
	if err != nil {
		return err
	}
	p := page{Verdict: newVerdict(&run, d), Command: run.Command, Facts: facts(&run, d), Data: template.HTML(packed)}
	p.Style = template.CSS(embedded("page.css"))
	for _, name := range scripts {
		p.Script += template.JS(embedded(name + ".js"))
	}
	return template.Must(template.New("page").Parse(embedded("page.html"))).Execute(w, p)
}

// embedded returns a file of the directory page, which must exist.
func embedded(name string) string {
	text, err := files.ReadFile("page/" + name)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// pack returns the data as JSON, compressed with gzip, in base64.
func pack(d *data) (string, error) {
	var text strings.Builder
	encoder := base64.NewEncoder(base64.StdEncoding, &text)
	compressor := gzip.NewWriter(encoder)
	err := errors.Join(json.NewEncoder(compressor).Encode(d), compressor.Close(), encoder.Close())
	return text.String(), err
}
