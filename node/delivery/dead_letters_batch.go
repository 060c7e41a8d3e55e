package delivery

// This file builds a batch of dead letters. A letter that its topic would never take loses its value, then its own
// headers, then its key, and names these parts in a header.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/share"
)

const (
	maxLetters     = 500      // in one batch
	maxLetterBytes = 1 << 20  // of a batch with several
	maxPlainLetter = 16 << 20 // memory for the originals of a batch, and size of a letter before compression

	headerPrefix = "__dlq.errors."
)

// letterFormat is what the configs of the group and the topic require of a batch.
type letterFormat struct {
	maxBytes, maxPlainBytes int // of the batch, and of a compressed letter before compression
	compression             record.CompressionType
	levels                  record.Levels
	copiesRecord            bool
	isCompacted             bool
}

// letterBatch is a batch of dead letters. It is built once, and kept while attempts to write it fail.
type letterBatch struct {
	format letterFormat

	records    []share.Rejected // that need no further letter once it is written
	data       record.Batch     // nil: they need none
	count      int              // of letters
	plainBytes int
	omitted    string // the parts that its only letter lacks
	problem    error  // why no batch can have this format
}

// letter is a rejected record with the parts of its original that are copied.
type letter struct {
	share.Rejected
	key, value                         []byte
	headers                            []record.Header
	omitsKey, omitsValue, omitsHeaders bool
}

// maxSize returns an upper bound for the size of the copied parts.
func (x *letter) maxSize() int {
	const headerOverhead = 10
	size := len(x.key) + len(x.value)
	for _, h := range x.headers {
		size += headerOverhead + len(h.Key) + len(h.Value)
	}
	return size
}

// load reads the parts of the original, and omits those that are over the budget.
func (x *letter) load(r *record.Reader, copiesRecord bool) error {
	var errs [3]error
	if copiesRecord {
		x.key, errs[0] = r.Key()
		x.value, errs[1] = r.Value()
	}
	x.headers, errs[2] = r.Headers()
	for i, omits := range []*bool{&x.omitsKey, &x.omitsValue, &x.omitsHeaders} {
		*omits = errors.Is(errs[i], record.ErrOverBudget)
		if errs[i] != nil && !*omits {
			return errs[i]
		}
	}
	return nil
}

// shrink omits a part, and reports false if there is none.
func (x *letter) shrink() bool {
	switch {
	case len(x.value) > 0:
		x.value, x.omitsValue = nil, true
	case len(x.headers) > 0:
		x.headers, x.omitsHeaders = nil, true
	case len(x.key) > 0:
		x.key, x.omitsKey = nil, true
	default:
		return false
	}
	return true
}

// omitted returns the names of the omitted parts, separated by commas.
func (x *letter) omitted() string {
	var parts []string
	for i, omits := range []bool{x.omitsKey, x.omitsValue, x.omitsHeaders} {
		if omits {
			parts = append(parts, []string{"key", "value", "headers"}[i])
		}
	}
	return strings.Join(parts, ",")
}

// letterBuilder is one run of the work on a letterBatch.
type letterBuilder struct {
	*letterBatch
	leader     *leader
	compressor *record.Compressor

	pending []share.Rejected // that the batch does not cover yet
	letters []letter
	bytes   int          // upper bound of their size
	codec   record.Codec // of the last original
	isFull  bool
}

// build covers the first of some rejected records, which is in source, and further ones that are in the cache and fit.
// It is one piece of work, so that no originals stay in memory while it waits for its turn.
func (b *letterBatch) build(t *env.Task, l *leader, source *share.Batch, rejected []share.Rejected) error {
	return l.runPaced(t, len(source.Data), func(c *record.Compressor) error {
		w := letterBuilder{letterBatch: b, leader: l, compressor: c, pending: rejected}
		for next := source; next != nil; next = w.nextSource() {
			if err := w.addAll(next); err != nil {
				return err
			}
		}
		b.records, b.count = rejected[:len(rejected)-len(w.pending)], len(w.letters)
		return w.encode()
	})
}

// nextSource returns the batch of the next record, or nil. One decompression is enough for a piece of work.
func (w *letterBuilder) nextSource() *share.Batch {
	if w.isFull || len(w.pending) == 0 || w.codec != record.None {
		return nil
	}
	return w.leader.log().Find(w.pending[0].Offset)
}

// addAll covers the pending records of a batch, as far as their letters fit.
func (w *letterBuilder) addAll(source *share.Batch) error {
	isPending := func(end int64) bool { return !w.isFull && len(w.pending) > 0 && w.pending[0].Offset < end }
	if source.Data != nil {
		w.codec = source.Data.Codec()
		for r, err := range record.Read(source.Data, record.Budget{Compressor: w.compressor, Memory: maxPlainLetter}) {
			for err == nil && isPending(min(r.Offset, source.To)) {
				w.addRemoved()
			}
			if err == nil && isPending(min(r.Offset+1, source.To)) {
				err = w.addOriginal(r)
			}
			if _, isMalformed := errors.AsType[record.FormatError](err); isMalformed && isPending(source.To) {
				w.addUnreadable()
				return nil
			}
			if err != nil || !isPending(source.To) {
				return err
			}
		}
	}
	for isPending(source.To) {
		w.addRemoved()
	}
	return nil
}

// addOriginal covers the next record. Only the first letter may omit parts, because it has the whole budget.
func (w *letterBuilder) addOriginal(r *record.Reader) error {
	x := letter{Rejected: w.pending[0]}
	err := x.load(r, w.format.copiesRecord)
	isWhole := x.omitted() == ""
	if err == nil && (isWhole || len(w.letters) == 0) {
		w.add(x)
	}
	w.isFull = w.isFull || !isWhole
	return err
}

// addUnreadable covers the next record, whose batch cannot be decoded although its checksum is right.
func (w *letterBuilder) addUnreadable() {
	if len(w.letters) == 0 {
		w.add(letter{Rejected: w.pending[0], omitsKey: true, omitsValue: true, omitsHeaders: true})
	}
	w.isFull = true
}

// addRemoved covers the next record, which is not in the log. An offset that compaction has emptied is acquired with
// its batch, and so reaches the delivery limit with it.
func (w *letterBuilder) addRemoved() {
	if r := w.pending[0]; r.IsExhausted && r.Offset >= w.leader.log().From {
		w.pending = w.pending[1:]
	} else {
		w.add(letter{Rejected: r})
	}
}

// add adds the letter of the next record, unless the batch is full.
func (w *letterBuilder) add(x letter) {
	const fixedBytes = 400 // of a record with the broker's headers, and its part of the batch and its compression
	l, f := w.leader, w.format
	size := x.maxSize()*9/8 + fixedBytes + 2*(len(l.key.Group)+len(l.replica.Topic()))
	w.isFull = len(w.letters) > 0 && w.bytes+size > min(maxLetterBytes, f.maxBytes, f.maxPlainBytes)
	if !w.isFull {
		w.letters, w.bytes, w.pending = append(w.letters, x), w.bytes+size, w.pending[1:]
	}
}

// encode sets the data, or the problem. The estimates of add ensure that only a single letter can be too large.
func (w *letterBuilder) encode() error {
	for len(w.letters) > 0 {
		fits, err := w.tryEncode()
		w.omitted = w.letters[0].omitted()
		if fits || err != nil {
			return err
		}
		isSmaller := w.letters[0].shrink()
		if !isSmaller {
			w.data, w.problem = nil, fmt.Errorf("it takes batches of %d bytes, and even a letter without a copy has "+
				"%d. Raise its max.message.bytes and segment.bytes", w.format.maxBytes, w.plainBytes)
			break
		}
	}
	return nil
}

// tryEncode encodes the letters as the topic stores them, and reports whether it takes them. They are compressed if
// their originals were, or if they are too large otherwise.
func (w *letterBuilder) tryEncode() (fits bool, err error) {
	if w.letters[0].maxSize() > maxPlainLetter {
		return false, nil
	}
	f, builder := w.format, record.NewBuilder(w.compressor)
	for i := range w.letters {
		builder.Append(w.newRecord(&w.letters[i]))
	}
	codec := w.codec
	w.plainBytes = builder.Size()
	switch {
	case w.plainBytes > f.maxPlainBytes:
		codec = record.None
	case w.plainBytes > f.maxBytes:
		codec = record.Zstd
	}
	builder.Codec, _ = f.compression.Target(codec) // the config is valid
	builder.Levels = f.levels
	w.data, err = builder.Build()
	return len(w.data) <= f.maxBytes && (builder.Codec == record.None || w.plainBytes <= f.maxPlainBytes), err
}

// newRecord returns a dead letter without a timestamp. Kafka's headers follow the record's own, and replace those of an
// earlier dead letter: otherwise a record that is rejected again and again would grow without limit.
func (w *letterBuilder) newRecord(x *letter) record.Record {
	l, message := w.leader, "Offset rejected by client."
	if x.IsExhausted {
		message = "Offset delivery count exceeded the threshold."
	}
	added := [][2]string{
		{"topic", l.replica.Topic()},
		{"partition", strconv.Itoa(int(l.key.Partition.Index))},
		{"offset", strconv.FormatInt(x.Offset, 10)},
		{"group", l.key.Group},
		{"delivery.count", strconv.Itoa(int(x.Deliveries))},
		{"message", message},
		{"omitted", x.omitted()},
	}
	x.headers = slices.DeleteFunc(x.headers, func(own record.Header) bool {
		name, isAdded := strings.CutPrefix(own.Key, headerPrefix)
		return isAdded && slices.ContainsFunc(added, func(h [2]string) bool { return h[0] == name })
	})
	r := record.Record{Key: x.key, Value: x.value, Headers: slices.Clip(x.headers)}
	for _, h := range added {
		if h[1] != "" {
			r.Headers = append(r.Headers, record.Header{Key: headerPrefix + h[0], Value: []byte(h[1])})
		}
	}
	if w.format.isCompacted && r.Value == nil && (r.Key == nil || x.omitsValue) {
		r.Value = []byte{} // it is no tombstone
	}
	if w.format.isCompacted && r.Key == nil { // the topic refuses that
		r.Key = fmt.Appendf(nil, "%s/%s-%d@%d", l.key.Group, l.replica.Topic(), l.key.Partition.Index, x.Offset)
	}
	return r
}
