package wire

import (
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Memory that kmsg allocates beside arrays, in bytes.
const (
	stringHeaderSize = 16  // a string behind a pointer
	firstTagSize     = 512 // the map of unknown tagged fields, with its first entries
	nextTagSize      = 256 // each further entry, including the growth of the map
)

// Limits for every request, whatever its size.
const (
	// MaxStringBytes is the longest string. Flexible versions could encode more, but Kafka refuses that,
	// and older versions and the records of coordinators have lengths of 16 bits.
	MaxStringBytes = math.MaxInt16

	// maxItems bounds the elements of all arrays together. A partition may take 4 bytes in a request,
	// and 50 times as much memory in its response.
	maxItems = 1 << 18

	// The name of a resource is encoded once, but is part of the key, record or error message of each
	// item that belongs to it. maxRepeatedNameBytes bounds the sum over all items. The first
	// freeNameBytes of each name do not count.
	maxRepeatedNameBytes = 4 << 20
	freeNameBytes        = 255
)

// walker reads the structure of a message from its bytes, and sums up the memory that decoding it
// would allocate. It allocates nothing itself.
type walker struct {
	kbin.Reader
	version  int16
	flexible bool
	budget   int64 // bytes that are left
	err      error

	items             int   // elements of all arrays so far
	nameBytes         int64 // of the resources that the current struct belongs to, without the free bytes
	repeatedNameBytes int64 // sum of nameBytes over all items so far
}

// checkBody checks a body before it is decoded. It returns ErrBudget if the decoded message would
// take more than budget bytes or has too many items, and ErrMalformed if the bytes end too early, or
// have a string that is too long or a null where Kafka allows none.
func checkBody(req kmsg.Request, body []byte, budget int64) error {
	w := walk(req, body, budget)
	return w.result()
}

// walk reads a whole body.
func walk(req kmsg.Request, body []byte, budget int64) walker {
	s, version := &APIForKey(req.Key()).request, req.GetVersion()
	w := walker{
		Reader:   kbin.Reader{Src: body},
		version:  version,
		flexible: version >= s.flexible,
		budget:   budget,
	}
	w.charge(allocationSize(requestSize(req)))
	w.walkStruct(&s.fields)
	return w
}

// result returns the error, if there was one.
func (w *walker) result() error {
	if w.err == nil && !w.Ok() {
		w.err = fmt.Errorf("%w: ends too early", ErrMalformed)
	}
	return w.err
}

// canContinue returns false after any error: the rest is not read then.
func (w *walker) canContinue() bool { return w.err == nil && w.Ok() }

// charge takes bytes from the budget.
func (w *walker) charge(n int64) {
	w.budget -= n
	if w.budget < 0 && w.err == nil {
		w.err = ErrBudget
	}
}

// allocationSize returns an upper bound for the memory of an allocation of n bytes. Go rounds it up
// to a size class, by at most a quarter or 16 bytes.
func allocationSize(n int64) int64 { return n + n/4 + 16 }

// walkStruct reads the fields of a struct, and its tagged fields.
func (w *walker) walkStruct(f *fields) {
	w.walkFields(f)
	if w.flexible {
		w.walkTags(f.tags)
	}
}

// walkFields reads the fields that exist in the version.
func (w *walker) walkFields(f *fields) {
	for i := range f.list {
		if fd := &f.list[i]; w.version >= fd.min && w.version <= fd.max && w.canContinue() {
			w.walkField(fd)
		}
	}
}

// walkField reads one field.
func (w *walker) walkField(f *field) {
	switch f.kind {
	case kindFixed:
		w.Span(f.size)
	case kindString:
		w.walkString(f)
	case kindBytes:
		w.walkBytes(f)
	case kindArray:
		w.walkArray(f)
	case kindOptionalStruct:
		w.walkOptionalStruct(f)
	case kindTags:
		w.walkTags(nil)
	}
}

// walkString reads a string, which kmsg copies.
func (w *walker) walkString(f *field) {
	n := w.readLength(2)
	if w.isNull(f, n) || !w.canContinue() {
		return
	}
	if n > MaxStringBytes {
		w.err = fmt.Errorf("%w: string of %d bytes, the limit is %d", ErrMalformed, n, MaxStringBytes)
		return
	}
	if n > freeNameBytes && f.entity.HasAccessControl() {
		w.nameBytes += int64(n - freeNameBytes)
	}
	if f.isPointer {
		w.charge(stringHeaderSize)
	}
	if n > 0 {
		w.charge(allocationSize(int64(n)))
	}
	w.Span(n)
}

// walkBytes reads bytes, which kmsg does not copy.
func (w *walker) walkBytes(f *field) {
	if n := w.readLength(4); !w.isNull(f, n) {
		w.Span(n)
	}
}

// walkArray reads an array. Its elements are allocated at once, before they are decoded.
func (w *walker) walkArray(f *field) {
	n := w.readLength(4)
	if w.isNull(f, n) || !w.canContinue() || n == 0 {
		return
	}
	if n > len(w.Src) {
		w.err = fmt.Errorf("%w: array of %d in %d bytes", ErrMalformed, n, len(w.Src))
		return
	}
	w.charge(allocationSize(int64(n) * int64(f.size)))
	w.countItems(n)
	enclosing := w.nameBytes
	for ; n > 0 && w.canContinue(); n-- {
		w.walkElement(f)
		w.nameBytes = enclosing
	}
}

// countItems counts the elements of an array against the limits for items.
func (w *walker) countItems(n int) {
	w.items += n
	w.repeatedNameBytes += int64(n) * w.nameBytes
	switch {
	case w.items > maxItems:
		w.err = fmt.Errorf("%w: more than %d items; send several requests", ErrBudget, maxItems)
	case w.repeatedNameBytes > maxRepeatedNameBytes:
		w.err = fmt.Errorf("%w: too many items belong to a very long name; send several requests", ErrBudget)
	}
}

// walkElement reads one element of an array.
func (w *walker) walkElement(f *field) {
	if f.plainElements {
		w.walkFields(f.element)
	} else {
		w.walkStruct(f.element)
	}
}

// walkOptionalStruct reads a struct that may be null.
func (w *walker) walkOptionalStruct(f *field) {
	if w.Int8() == -1 || !w.canContinue() {
		return
	}
	w.charge(allocationSize(int64(f.size)))
	w.walkStruct(f.element)
}

// readLength reads a length or count: a uvarint of n+1 in flexible versions, otherwise an int16 or
// int32. -1 means null.
func (w *walker) readLength(size int) int {
	switch {
	case w.flexible:
		return int(w.Uvarint()) - 1
	case size == 2:
		return int(w.Int16())
	default:
		return int(w.Int32())
	}
}

// isNull reports whether a length means null. It sets an error if the field must not be null.
func (w *walker) isNull(f *field, n int) bool {
	if n < 0 && w.canContinue() && (n < -1 || w.version < f.nullable) {
		w.err = fmt.Errorf("%w: length %d where it cannot be", ErrMalformed, n)
	}
	return n < 0
}

// walkTags reads tagged fields: their count, then key, size and content of each.
func (w *walker) walkTags(known map[uint32]fields) {
	cost := int64(firstTagSize)
	for n := w.Uvarint(); n > 0 && w.canContinue(); n-- {
		key := w.Uvarint()
		content := w.Span(int(w.Uvarint()))
		if f, ok := known[key]; ok {
			w.walkKnownTag(content, &f)
			continue
		}
		w.charge(cost)
		cost = nextTagSize
	}
}

// walkKnownTag reads the content of a tagged field that kmsg decodes.
func (w *walker) walkKnownTag(content []byte, f *fields) {
	if !w.canContinue() {
		return
	}
	sub := *w
	sub.Reader = kbin.Reader{Src: content}
	sub.walkFields(f)
	w.budget, w.items, w.err = sub.budget, sub.items, sub.result()
}
