package checker

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"slices"
)

// maxLineBytes limits the length of a line.
const maxLineBytes = 64 << 20

// ReadLines reads a history in the format of WriteLines, whichever client wrote it. It skips
// empty lines. An unknown field is an error, because a misspelt one would change the meaning of
// the history.
func ReadLines(r io.Reader) (*History, error) {
	in := bufio.NewScanner(r)
	in.Buffer(make([]byte, 1<<16), maxLineBytes)
	l := lineParser{h: NewHistory(), internedStrings: map[string]string{}}
	n := 0
	for in.Scan() {
		n++
		l.scanner = scanner{line: in.Bytes()}
		if l.peek() == 0 {
			continue
		}
		l.parseLine()
		if l.err != nil {
			return nil, fmt.Errorf("line %d: %w", n, l.err)
		}
	}
	if err := in.Err(); err != nil {
		return nil, fmt.Errorf("line %d: %w", n+1, err)
	}
	return l.h, nil
}

// lineParser parses lines into operations and annotations.
type lineParser struct {
	scanner
	h               *History
	op              Op
	internedStrings map[string]string // strings read before, to share their memory
}

// readName reads a string that probably occurs often.
func (l *lineParser) readName() string {
	b := l.readString()
	if s, ok := l.internedStrings[string(b)]; ok {
		return s
	}
	s := string(b)
	l.internedStrings[s] = s
	return s
}

func (l *lineParser) parseLine() {
	l.expect('{')
	switch first := string(l.readString()); first {
	case "op":
		l.expect(':')
		l.parseOp()
	case "mark":
		l.expect(':')
		l.parseAnnotation()
	default:
		l.fail("a line must begin with op or mark, not %q", first)
	}
	if l.err == nil && l.peek() != 0 {
		l.fail("text after the end of the object")
	}
}

func (l *lineParser) parseAnnotation() {
	m := Annotation{Kind: AnnotationKind(l.readName())}
	for first := false; l.nextElement(&first, '}'); {
		key := string(l.readString())
		l.expect(':')
		switch key {
		case "at":
			m.At = l.readNumber()
		case "text":
			m.Text = string(l.readString())
		default:
			l.fail("a mark has no field %q", key)
		}
	}
	if l.err == nil {
		l.h.annotations = append(l.h.annotations, m)
	}
}

func (l *lineParser) parseOp() {
	kind := slices.Index(kindNames, string(l.readString()))
	if kind < 0 {
		l.fail("unknown operation")
		return
	}
	l.op = Op{Kind: Kind(kind), Producer: Unknown, Records: l.op.Records[:0], Owned: l.op.Owned[:0]}
	for i, field := range l.numberFields() {
		*field = defaultNumber(l.op.Kind, i)
	}
	for first := false; l.nextElement(&first, '}'); {
		key := l.readString()
		l.expect(':')
		l.parseField(key)
	}
	if l.err == nil && l.op.Return < l.op.Invoke {
		l.fail("the operation returns before it is invoked")
	}
	if l.err == nil {
		l.h.Add(l.op)
	}
}

// numberFields returns the fields of the current operation whose names depend on its kind (see
// fieldNames).
func (l *lineParser) numberFields() [3]*int64 { return [3]*int64{&l.op.Offset, &l.op.Aux1, &l.op.Aux2} }

func (l *lineParser) readNumber() int64 { return l.readInt(math.MinInt64, math.MaxInt64) }

func (l *lineParser) parseField(key []byte) {
	switch string(key) {
	case "is":
		l.parseOutcome()
	case "process":
		l.op.Process = int32(l.readInt(math.MinInt32, math.MaxInt32))
	case "topic":
		l.op.TP.Topic = l.readName()
	case "partition":
		l.op.TP.Partition = int32(l.readInt(math.MinInt32, math.MaxInt32))
	case "invoke":
		l.op.Invoke = l.readNumber()
	case "return":
		l.op.Return = l.readNumber()
	case "why":
		l.op.Reason = l.readName()
	case "records":
		l.parseRecords()
	case "txn":
		l.op.Txn = l.readNumber()
	default:
		l.parseKindField(key)
	}
}

func (l *lineParser) parseOutcome() {
	i := slices.Index(outcomeNames, string(l.readString()))
	if i < 0 {
		l.fail("unknown outcome")
		return
	}
	l.op.Outcome = Outcome(i)
}

// parseKindField parses a field that only some kinds of operations have.
func (l *lineParser) parseKindField(key []byte) {
	for i, name := range fieldNames[l.op.Kind] {
		if name != "" && name == string(key) {
			*l.numberFields()[i] = l.readNumber()
			return
		}
	}
	for _, f := range flagNames {
		if f.name == string(key) {
			l.op.Flags &^= f.flag
			l.op.Flags |= flagIf(l.readBool(), f.flag)
			return
		}
	}
	if l.op.Kind.isGroupOp() && l.parseGroupField(key) {
		return
	}
	if l.op.Kind != ProduceOp {
		l.fail("a %v has no field %q", l.op.Kind, key)
		return
	}
	switch string(key) {
	case "acks":
		l.op.Acks = int8(l.readInt(math.MinInt8, math.MaxInt8))
	case "producer":
		l.op.Producer = l.readNumber()
	case "epoch":
		l.op.Epoch = int16(l.readInt(math.MinInt16, math.MaxInt16))
	case "sequence":
		l.op.Sequence = int32(l.readInt(math.MinInt32, math.MaxInt32))
	default:
		l.fail("a produce has no field %q", key)
	}
}

// parseGroupField parses a field that only operations of groups have. The result is false if key
// is not one of them.
func (l *lineParser) parseGroupField(key []byte) bool {
	by := &l.op.Membership
	switch string(key) {
	case "group":
		by.Group = l.readName()
	case "member":
		by.MemberID = l.readName()
	case "instance":
		by.InstanceID = l.readName()
	case "generation":
		by.Generation = int32(l.readInt(math.MinInt32, math.MaxInt32))
	case "per_member":
		by.PerMember = l.readBool()
	case "data":
		l.op.Metadata = l.readName()
	case "shared":
		l.parseShared()
	case "owned":
		l.parseOwned()
	default:
		return false
	}
	return true
}

func (l *lineParser) parseOwned() {
	l.expect('[')
	for first := true; l.nextElement(&first, ']'); {
		l.expect('[')
		topic := l.readName()
		l.expect(',')
		partition := int32(l.readInt(math.MinInt32, math.MaxInt32))
		l.expect(']')
		l.op.Owned = append(l.op.Owned, TP{topic, partition})
	}
}

func (l *lineParser) parseRecords() {
	l.expect('[')
	for first := true; l.nextElement(&first, ']'); {
		var rec Record
		l.expect('[')
		rec.Offset = l.readNumber()
		l.expect(',')
		rec.Timestamp = l.readNumber()
		l.expect(',')
		rec.Value = l.parseValue()
		l.expect(']')
		l.op.Records = append(l.op.Records, rec)
	}
}

func (l *lineParser) parseValue() Value {
	if l.peek() == '"' {
		return l.h.Text(string(l.readString()))
	}
	v := Value(l.readUint())
	if v&textBit != 0 {
		l.fail("a value of more than 63 bits")
	}
	return v
}
