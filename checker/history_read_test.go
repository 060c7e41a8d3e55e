package checker

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestAHistoryIsRecognizedByItsBeginning(t *testing.T) {
	lines := `{"op":"fetch","is":"ok","process":1,"topic":"t","partition":0,"from":0,"high":0}` + "\n"
	jepsen := "{:process 0, :type :invoke, :f :poll, :value [[:poll]]}\n{:process 0, :type :ok, :f :poll, " +
		":value [[:poll {1 []}]]}"
	for text, want := range map[string]Format{
		"":                            LinesFormat,
		"\n \n":                       LinesFormat,
		lines:                         LinesFormat,
		"\n\n { " + lines[1:]:         LinesFormat,
		`{"mark":"crash"}`:            LinesFormat,
		jepsen:                        JepsenFormat,
		"[" + jepsen + "]":            JepsenFormat,
		"; it was " + jepsen:          JepsenFormat,
		"#jepsen.history.Op" + jepsen: JepsenFormat,
		"\n(" + jepsen + ")":          JepsenFormat,
	} {
		h, o, err := Read(strings.NewReader(text), AutoFormat)
		if got := o.HasTxnMarkers != nil; err != nil || got != (want == JepsenFormat) {
			t.Errorf("%q: %v, of Jepsen's: %v, want %v", text, err, got, want)
		} else if strings.Contains(text, "{") && h.Len()+len(h.Annotations()) != 1 && want == LinesFormat {
			t.Errorf("%q: %d operations", text, h.Len())
		}
	}
	_, _, err := Read(strings.NewReader(jepsen), LinesFormat)
	if err == nil || !strings.HasPrefix(err.Error(), "line 1: ") {
		t.Error(err)
	}
	_, _, err = Read(strings.NewReader(lines), JepsenFormat)
	if err == nil || !strings.HasPrefix(err.Error(), "line 1: ") {
		t.Error(err)
	}
	if _, _, err := Read(strings.NewReader(lines), "xml"); err == nil {
		t.Error("xml was read")
	}
}

// randomOptions returns options that Options.String can express.
func randomOptions(t *rapid.T) (o Options) {
	for _, s := range o.boolOptions() {
		*s.value = rapid.Bool().Draw(t, s.name)
	}
	o.MetadataLag = rapid.SampledFrom([]int64{0, 5, 1 << 62}).Draw(t, "lag")
	o.MaxIndeterminateShare = rapid.SampledFrom([]float64{0, 0.25, 1.0 / 3}).Draw(t, "maybes")
	o.Allow = rapid.SampledFrom([][]string{nil, {"G0"}, AllowedByKafka()}).Draw(t, "allow")
	return o
}

func TestAHistoryThatWasWrittenAndReadHasTheSameVerdict(t *testing.T) {
	invalidCount := 0
	rapid.Check(t, func(t *rapid.T) {
		size := simOptions{
			clients:       rapid.IntRange(1, 5).Draw(t, "clients"),
			ops:           rapid.IntRange(1, 60).Draw(t, "ops"),
			batch:         3,
			indeterminate: true,
			trims:         true,
			pipelines:     true,
			resends:       true,
		}
		h := newLogSim(rngOf(t), size, logFault(rapid.IntRange(0, int(faultCount)-1).Draw(t, "wrong"))).run()
		if rapid.Bool().Draw(t, "groups") {
			h = Merge(h, newClassicGroupHistory(rngOf(t), 3, 12, ""))
		}
		o := randomOptions(t)
		h.Annotate(0, OptionsAnnotation, o.String())
		var file bytes.Buffer
		if err := h.WriteLines(&file); err != nil {
			t.Fatal(err)
		}
		back, given, err := Read(&file, AutoFormat)
		if err != nil {
			t.Fatal(err)
		}
		want, got := Check(h, o), Check(back, given)
		if d := cmp.Diff(want.String(), got.String()); d != "" {
			t.Fatal(d)
		}
		if !want.Valid() {
			invalidCount++
		}
	})
	if invalidCount < 10 {
		t.Errorf("only %d histories were wrong", invalidCount)
	}
}

func TestAHistoryOfJepsensHasTheSameVerdictAsLines(t *testing.T) {
	sample, err := os.ReadFile("testdata/jepsen.edn")
	if err != nil {
		t.Fatal(err)
	}
	texts := []string{string(sample)}
	for _, c := range jepsenCases {
		texts = append(texts, jepsenScript(c.invalid), jepsenScript(c.valid))
	}
	for _, text := range texts {
		h := readJepsen(t, text)
		want, got := Check(h, JepsenOptions()), Check(writeAndRead(t, h), JepsenOptions())
		if d := cmp.Diff(want.String(), got.String()); d != "" {
			t.Error(d)
		}
	}
}

func TestOptionsAreParsed(t *testing.T) {
	o, err := ParseOptions(
		"end-may-lag gaps=a,b markers=* metadata-lag=7 retention-ms=8 wall-clock=9 max-maybe=0.5 allow=G0,G2",
		Options{Retention: true, Allow: []string{"G1c"}})
	if err != nil || !o.EndMayLag || !o.Retention || o.LeaderMayBeDeposed || o.MetadataLag != 7 || o.RetentionMs != 8 ||
		o.WallClock != 9 || o.MaxIndeterminateShare != 0.5 || len(o.Allow) != 2 {
		t.Errorf("%+v, %v", o, err)
	}
	if !o.HasGaps("a") || !o.HasGaps("b") || o.HasGaps("c") || !o.HasTxnMarkers("c") {
		t.Error("the topics are others")
	}
	o, _ = ParseOptions("allow=none", o)
	if len(o.Allow) > 0 {
		t.Error(o.Allow)
	}
	for _, text := range []string{
		"end-may-lagg", "retention=yes", "metadata-lag=soon", "max-maybe=", "allow=G9", "metadata-lag",
	} {
		if _, err := ParseOptions("retention "+text, Options{}); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("%s: %v", text, err)
		}
	}
	h := NewHistory()
	h.Annotate(0, OptionsAnnotation, "soon")
	if _, err := h.AnnotatedOptions(Options{}); err == nil {
		t.Error("an annotation that says nothing was taken")
	}
}
