package console

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func sampleRecord() *kgo.Record {
	return &kgo.Record{
		Topic: "t", Partition: 3, Offset: 7, Timestamp: time.UnixMilli(1700000000123),
		Key: []byte("k"), Value: []byte("v"),
		Headers: []kgo.RecordHeader{{Key: "a", Value: []byte("1")}, {Key: "b"}},
	}
}

func printToString(t *testing.T, p Printer, r *kgo.Record) string {
	t.Helper()
	var b strings.Builder
	if err := p.Print(&b, r); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTextHasTheShapeOfKafkasConsoleConsumer(t *testing.T) {
	all := "print.key=true print.timestamp=true print.headers=true print.offset=true print.partition=true "
	for props, want := range map[string]string{
		"":               "v\n",
		"print.key=true": "k\tv\n",
		"print.key=true key.separator=: line.separator=|": "k:v|",
		"print.value=false print.key=true":                "k\n",
		"print.offset=true key.separator=\\t\\t":          "Offset:7\t\tv\n",
		all:                                               "CreateTime:1700000000123\tPartition:3\tOffset:7\ta:1,b:null\tk\tv\n",
		all +
			"headers.separator=;": "CreateTime:1700000000123\tPartition:3\tOffset:7\ta:1;b:null\tk\tv\n",
		"print.value=false":             "",
		"null.literal=- print.key=true": "k\tv\n",
	} {
		p, err := ParseProperties(strings.Fields(props))
		if err != nil {
			t.Fatal(err)
		}
		text, err := NewTextPrinter(p)
		if err != nil {
			t.Fatal(err)
		}
		if got := printToString(t, text, sampleRecord()); got != want {
			t.Errorf("with %q: %q, wanted %q", props, got, want)
		}
	}
}

func TestNullAndEmptyLookDifferentInText(t *testing.T) {
	text, _ := NewTextPrinter(Properties{"print.key": "true", "print.headers": "true"})
	if got := printToString(t, text, &kgo.Record{Value: []byte{}}); got != "NO_HEADERS\tnull\t\n" {
		t.Errorf("got %q", got)
	}
}

func TestAnUnknownPropertyIsRefusedWithThoseThatAreKnown(t *testing.T) {
	_, err := NewTextPrinter(Properties{"print.kex": "true"})
	if err == nil || !strings.Contains(err.Error(), "print.kex") || !strings.Contains(err.Error(), "print.key") {
		t.Errorf("the error is %v", err)
	}
	if _, err := NewTextPrinter(Properties{"print.key": "perhaps"}); err == nil {
		t.Error("perhaps is true or false")
	}
	for _, pair := range []string{"novalue", "=x"} {
		if _, err := ParseProperties([]string{pair}); err == nil {
			t.Errorf("%q is taken for a property", pair)
		}
	}
}

func TestJSONHasKcatsNames(t *testing.T) {
	want := `{"topic":"t","partition":3,"offset":7,"tstype":"create","ts":1700000000123,"headers":["a","1","b",null],` +
		`"key":"k","payload":"v"}` + "\n"
	if got := printToString(t, JSONPrinter{}, sampleRecord()); got != want {
		t.Errorf("got %s", got)
	}
}

func TestJSONDistinguishesNullEmptyAndBinary(t *testing.T) {
	for value, want := range map[string]string{
		"":     `"key":null,"payload":""}`,
		"<&>":  `"key":null,"payload":"<&>"}`,
		"\xff": `"key":null,"payload":null,"payload_base64":"/w=="}`,
	} {
		got := printToString(t, JSONPrinter{}, &kgo.Record{Value: []byte(value)})
		if !strings.HasSuffix(got, want+"\n") {
			t.Errorf("%q: %s", value, got)
		}
	}
	if got := printToString(t, JSONPrinter{}, &kgo.Record{}); !strings.HasSuffix(got, `"payload":null}`+"\n") {
		t.Errorf("null: %s", got)
	}
}
