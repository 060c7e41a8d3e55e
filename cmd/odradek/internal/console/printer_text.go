package console

import (
	"io"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Printer writes a record in some format.
type Printer interface {
	Print(w io.Writer, r *kgo.Record) error
}

// TextPrinter prints records in the format of kafka-console-consumer: the selected parts,
// joined by KeySeparator, in the order of the fields:
//
//	CreateTime:1700000000000 Partition:0 Offset:7 h1:v1,h2:v2 key value
type TextPrinter struct {
	Timestamp, Partition, Offset, Delivery, Epoch, Headers, Key, Value bool

	KeySeparator, LineSeparator, HeadersSeparator, NullLiteral string
}

// NewTextPrinter returns a printer of values only. These properties change the format: print.key,
// print.value, print.timestamp, print.partition, print.offset, print.headers, key.separator,
// line.separator, headers.separator, null.literal.
func NewTextPrinter(props Properties) (*TextPrinter, error) {
	t := &TextPrinter{Value: true, KeySeparator: "\t", LineSeparator: "\n", HeadersSeparator: ",", NullLiteral: "null"}
	return t, props.apply(t.Settings())
}

// Settings returns the fields of the printer by the names of their properties.
func (t *TextPrinter) Settings() map[string]any {
	return map[string]any{
		"print.delivery": &t.Delivery, "print.epoch": &t.Epoch,
		"print.key": &t.Key, "print.value": &t.Value, "print.timestamp": &t.Timestamp,
		"print.partition": &t.Partition, "print.offset": &t.Offset, "print.headers": &t.Headers,
		"key.separator": &t.KeySeparator, "line.separator": &t.LineSeparator,
		"headers.separator": &t.HeadersSeparator, "null.literal": &t.NullLiteral,
	}
}

// Print writes one record.
func (t *TextPrinter) Print(w io.Writer, r *kgo.Record) error {
	var line []byte
	add := func(show bool, part []byte) {
		if !show {
			return
		}
		if line != nil {
			line = append(line, t.KeySeparator...)
		}
		line = append(line, part...)
		if line == nil {
			line = []byte{}
		}
	}
	add(t.Timestamp, timestamp(r))
	add(t.Partition, strconv.AppendInt([]byte("Partition:"), int64(r.Partition), 10))
	add(t.Offset, strconv.AppendInt([]byte("Offset:"), r.Offset, 10))
	add(t.Delivery, delivery(r))
	add(t.Epoch, []byte("Epoch:NOT_PRESENT")) // Kafka's tool does not pass it to its formatter
	add(t.Headers, t.headers(r.Headers))
	add(t.Key, t.field(r.Key))
	add(t.Value, t.field(r.Value))
	if line == nil {
		return nil
	}
	_, err := w.Write(append(line, t.LineSeparator...))
	return err
}

func delivery(r *kgo.Record) []byte {
	if r.DeliveryCount() == 0 {
		return []byte("Delivery:NOT_PRESENT")
	}
	return strconv.AppendInt([]byte("Delivery:"), int64(r.DeliveryCount()), 10)
}

func timestamp(r *kgo.Record) []byte {
	switch r.Attrs.TimestampType() {
	case 0:
		return strconv.AppendInt([]byte("CreateTime:"), r.Timestamp.UnixMilli(), 10)
	case 1:
		return strconv.AppendInt([]byte("LogAppendTime:"), r.Timestamp.UnixMilli(), 10)
	}
	return []byte("NO_TIMESTAMP")
}

func (t *TextPrinter) headers(all []kgo.RecordHeader) (line []byte) {
	if len(all) == 0 {
		return []byte("NO_HEADERS")
	}
	for i, h := range all {
		if i > 0 {
			line = append(line, t.HeadersSeparator...)
		}
		line = append(append(line, h.Key...), ':')
		line = append(line, t.field(h.Value)...)
	}
	return line
}

func (t *TextPrinter) field(b []byte) []byte {
	if b == nil {
		return []byte(t.NullLiteral)
	}
	return b
}
