package tools

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/schema"
)

// newFormatter returns the printer for --formatter. Its errors about records are of the type failure.
func newFormatter(c *call) (console.Printer, error) {
	standard, err := newDefaultFormatter(c)
	printer, classErr := builtInClass(c.Text("formatter"), map[string]console.Printer{
		"DefaultMessageFormatter":         standard,
		"LoggingMessageFormatter":         standard,
		"NoOpMessageFormatter":            &console.TextPrinter{},
		"OffsetsMessageFormatter":         coordinatorFormatter{schema.Groups, []int16{0, 1}},
		"GroupMetadataMessageFormatter":   coordinatorFormatter{schema.Groups, []int16{2}},
		"TransactionLogMessageFormatter":  coordinatorFormatter{schema.Transactions, []int16{0}},
		"ShareGroupMessageFormatter":      coordinatorFormatter{schema.Groups, []int16{10, 11, 12, 13, 14, 15}},
		"ShareGroupStateMessageFormatter": coordinatorFormatter{schema.ShareState, []int16{0, 1}},
	})
	return printer, cmp.Or(classErr, err)
}

// defaultFormatter prints the parts of a record after deserializing them.
type defaultFormatter struct {
	text               *console.TextPrinter
	key, value, header deserializer
}

func newDefaultFormatter(c *call) (*defaultFormatter, error) {
	all, fileErr := c.properties("formatter-config", "formatter-property")
	text, err := console.NewTextPrinter(nil)
	console.Properties(all).ApplyLikeKafka(text.Settings())
	find := func(part string, isPrinted bool) deserializer {
		d, classErr := builtInClass(cmp.Or(
			all[part+".deserializer"],
			c.Text(part+"-deserializer"),
			"ByteArrayDeserializer",
		), deserializers)
		if classErr != nil {
			c.logf("ERROR", "The %s is printed as it is. %v", part, classErr)
		}
		return choose(classErr == nil && isPrinted, d, keepBytes)
	}
	return &defaultFormatter{text, find("key", text.Key), find("value", text.Value), find("headers", text.Headers)},
		cmp.Or(fileErr, err)
}

// Print implements console.Printer. It changes the record.
func (f *defaultFormatter) Print(w io.Writer, r *kgo.Record) (err error) {
	r.Key, err = f.key.apply(r.Key)
	if err == nil {
		r.Value, err = f.value.apply(r.Value)
	}
	for i := 0; i < len(r.Headers) && err == nil; i++ {
		r.Headers[i].Value, err = f.header.apply(r.Headers[i].Value)
	}
	if err != nil {
		return failf("%s-%d, offset %d: %v", r.Topic, r.Partition, r.Offset, err)
	}
	return f.text.Print(w, r)
}

// coordinatorFormatter prints some types of records of an internal topic as JSON. Like Kafka's it ends no lines.
type coordinatorFormatter struct {
	log   schema.Log
	types []int16
}

// Print implements console.Printer.
func (f coordinatorFormatter) Print(w io.Writer, r *kgo.Record) error {
	key, value, err := f.log.Decode(r.Key, r.Value)
	if r.Key == nil || !slices.Contains(f.types, key.Type) {
		return nil
	}
	if err != nil {
		return failf("Could not read record at offset %d due to: %v", r.Offset, err)
	}
	if f.log == schema.Transactions {
		value.Expand()
	}
	_, err = fmt.Fprint(w, java.Object{"key", java.Object{"type", key.Type, "data", key.Data},
		"value", choose[any](r.Value == nil, nil, java.Object{"version", value.Version, "data", value.Data})})
	return err
}
