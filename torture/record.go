package torture

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/checker"
)

var padding = bytes.Repeat([]byte("x"), 100)

// newRecord returns a record for a partition, whose value begins with a number that no other record has. Its key and
// the values of its headers may be null or empty, and two headers may have the same name.
func (w *workload) newRecord(partition int32) *kgo.Record {
	number := w.history.next()
	field := func() []byte { return [][]byte{nil, {}, fmt.Append(nil, number)}[min(rand.IntN(4), 2)] }
	r := &kgo.Record{
		Topic: w.topic, Partition: partition, Timestamp: time.Now(),
		Key: field(), Value: fmt.Appendf(nil, "%d %s", number, padding),
	}
	for range rand.IntN(3) {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: string(rune('a' + rand.IntN(2))), Value: field()})
	}
	return r
}

// numberOf returns the number of a record. A tombstone has it in a header. For a record that no client can have
// sent it returns a number that none has used, so that the checker reports a phantom.
func numberOf(r *kgo.Record) checker.Value {
	text := r.Value
	if text == nil && len(r.Headers) == 1 {
		text = r.Headers[0].Value
	}
	digits, rest, _ := bytes.Cut(text, []byte(" "))
	n, err := strconv.ParseUint(string(digits), 10, 63)
	if err != nil || !bytes.Equal(rest, padding) {
		return math.MaxInt64
	}
	return checker.Value(n)
}

// recordFields are the fields of a record that a history lacks.
type recordFields struct {
	key, headers string // quoted
	timestamp    int64
}

func fieldsOf(r *kgo.Record) recordFields {
	var headers []string
	for _, h := range r.Headers {
		headers = append(headers, strconv.Quote(h.Key)+"="+quote(h.Value))
	}
	return recordFields{quote(r.Key), "[" + strings.Join(headers, " ") + "]", r.Timestamp.UnixMilli()}
}

func quote(field []byte) string {
	if field == nil {
		return "null"
	}
	return strconv.Quote(string(field))
}

// rememberFields keeps the fields of a record that is about to be sent, and returns the record.
func (w *workload) rememberFields(r *kgo.Record) *kgo.Record {
	w.sent.Store(numberOf(r), fieldsOf(r))
	return r
}

// logAppendTime is the type of a timestamp that the broker has set.
const logAppendTime = 1

// checkFields reports each field of a record that was read, and differs from the one that was sent.
func (w *workload) checkFields(partition int32, r *kgo.Record) {
	remembered, isKnown := w.sent.Load(numberOf(r))
	if !isKnown { // a phantom, or the record of a client outside this package
		return
	}
	compare := func(name string, sent, read any) {
		if sent != read {
			w.history.report(name, w.partition(partition), "value %d at offset %d was sent with %v, and read with %v",
				numberOf(r), r.Offset, sent, read)
		}
	}
	sent, read := remembered.(recordFields), fieldsOf(r)
	compare(changedKey, sent.key, read.key)
	compare(changedHeaders, sent.headers, read.headers)
	if r.Attrs.TimestampType() != logAppendTime {
		compare(changedTimestamp, sent.timestamp, read.timestamp)
	}
}
