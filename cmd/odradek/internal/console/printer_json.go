package console

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"
)

// JSONPrinter prints a line of JSON for each record, with kcat's field names:
//
//	{"topic":"t","partition":0,"offset":7,"tstype":"create","ts":1700000000000,
//	 "headers":["h","v"],"key":"k","payload":"v"}
//
// Keys and values that are not valid UTF-8 are written in base64 as key_base64 and
// payload_base64. In headers, invalid bytes are replaced.
type JSONPrinter struct{}

type jsonRecord struct {
	Topic     string    `json:"topic"`
	Partition int32     `json:"partition"`
	Offset    int64     `json:"offset"`
	TSType    string    `json:"tstype"`
	TS        int64     `json:"ts"`
	Headers   []*string `json:"headers,omitempty"`
	Key       *string   `json:"key"`
	Key64     string    `json:"key_base64,omitempty"`
	Payload   *string   `json:"payload"`
	Payload64 string    `json:"payload_base64,omitempty"`
}

// Print writes one record.
func (JSONPrinter) Print(w io.Writer, r *kgo.Record) error {
	out := jsonRecord{
		Topic: r.Topic, Partition: r.Partition, Offset: r.Offset, TSType: timestampType(r), TS: r.Timestamp.UnixMilli(),
	}
	out.Key, out.Key64 = textOrBase64(r.Key)
	out.Payload, out.Payload64 = textOrBase64(r.Value)
	for _, h := range r.Headers {
		out.Headers = append(out.Headers, &h.Key, nullableText(h.Value))
	}
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	return e.Encode(out)
}

func timestampType(r *kgo.Record) string {
	switch r.Attrs.TimestampType() {
	case 0:
		return "create"
	case 1:
		return "logappend"
	}
	return "unknown"
}

func textOrBase64(b []byte) (*string, string) {
	if !utf8.Valid(b) {
		return nil, base64.StdEncoding.EncodeToString(b)
	}
	return nullableText(b), ""
}

// nullableText returns nil for a null value.
func nullableText(b []byte) *string {
	if b == nil {
		return nil
	}
	s := string(b)
	return &s
}
