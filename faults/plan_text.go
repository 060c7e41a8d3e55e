package faults

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// String returns the text form of the fault, which ParseFault parses.
func (f Fault) String() string {
	s := f.timing() + " " + f.subject() + " " + f.Kind.String()
	switch {
	case f.Kind == Partition:
		return s + " " + string(f.Groups)
	case f.Kind == FailRequest:
		return s + " " + f.Error
	case f.Kind == Stall:
		return s + " " + f.Change.String()
	case f.Kind.HasBit(), f.Kind.IsLimit(), f.Kind.OnDir():
		return s + " " + strconv.FormatUint(f.Bit, 10)
	case f.Kind == FileDamage:
		return s + " " + f.damage()
	case f.Kind.DamagesFiles():
		return s + " " + f.Delay.String() + " " + f.damage()
	case f.Kind.HasDelay():
		return s + " " + f.Delay.String()
	}
	return s
}

// timing returns when the fault happens: "at 1s", "at op 3", "at 1s on roll" or "from 1s to 2s".
func (f Fault) timing() string {
	s := "at " + f.At.String()
	switch {
	case f.Kind.HasEnd():
		s = "from " + f.At.String() + " to " + f.Until.String()
	case f.ByOp && f.Trigger == "":
		s = "at op " + strconv.FormatUint(f.Op, 10)
	}
	if f.Trigger != "" {
		s += " on " + f.Trigger
	}
	return s
}

// subject returns what the fault happens to, for example "node 0" or "link 0>2".
func (f Fault) subject() string {
	switch noun := f.Kind.subjectWord(); noun {
	case "net", "app":
		return noun
	case "link":
		return noun + " " + sideName(f.On) + ">" + sideName(f.To)
	case "node", "conn":
		return noun + " " + nodeName(f.On)
	default:
		return noun + " " + f.Name
	}
}

// Parse parses the output of Plan.String or Plan.OneLine. An error contains the line number and
// the text of the fault.
func Parse(text string) (Plan, error) {
	var p Plan
	for i, line := range strings.Split(text, "\n") {
		if strings.HasPrefix(strings.TrimSpace(line), "#") {
			continue
		}
		for part := range strings.SplitSeq(line, ";") {
			part = strings.TrimSpace(part)
			if part == "" {
				continue
			}
			f, err := ParseFault(part)
			if err != nil {
				return nil, fmt.Errorf("line %d, %q: %w", i+1, part, err)
			}
			p = append(p, f)
		}
	}
	return p, nil
}

// ParseFault parses one fault.
func ParseFault(line string) (Fault, error) {
	w := lineParser{rest: strings.Fields(line)}
	var f Fault
	w.when(&f)
	noun := w.oneOf("node", "conn", "link", "net", "topic", "group", "txn", "api", "app")
	switch noun {
	case "link":
		w.link(&f)
	case "node":
		f.On = w.node()
	case "conn":
		f.On = int(w.number(31))
	case "topic", "group", "txn", "api":
		f.Name = w.next()
	}
	f.Kind = w.kind()
	w.argument(&f)
	if w.err == nil && len(w.rest) > 0 {
		w.fail("unexpected %q at the end", w.rest[0])
	}
	if w.err == nil {
		w.err = f.check(noun)
	}
	return f, w.err
}

// check returns an error if the fields of a parsed fault contradict each other.
func (f Fault) check(noun string) error {
	switch {
	case noun != f.Kind.subjectWord():
		return fmt.Errorf("%v is not a fault of a %s", f.Kind, noun)
	case (f.ByOp && !f.Kind.CanStartAtOp()) || (f.Trigger != "" && !f.Kind.CanHaveTrigger()):
		return fmt.Errorf("%v needs a time, not an operation", f.Kind)
	case f.Trigger == "" && (f.Kind == Stall || f.On == AnyNode || f.On == AllNodes):
		return fmt.Errorf("%v of node %s needs a trigger, such as 'on sync:log' after the time", f.Kind, nodeName(f.On))
	case f.Kind.HasEnd() != (f.Until > 0):
		return fmt.Errorf("%v: a fault that lasts needs 'from ... to ...', any other 'at ...'", f.Kind)
	case f.Until != 0 && f.Until <= f.At:
		return fmt.Errorf("the fault ends before it begins")
	case f.At < 0 || (f.Delay < 0 && f.Kind != Clock && f.Kind != Drift):
		return fmt.Errorf("negative time")
	case f.Kind == Drift && f.Delay.Abs() >= time.Second:
		return fmt.Errorf("the drift must be less than a second per second")
	case f.Kind.OnLink() && f.On == f.To:
		return fmt.Errorf("the link connects a node with itself")
	case f.File.CopiedAt < 0 || f.File.CopiedAt > f.At:
		return fmt.Errorf("the copy must be made before it is restored")
	}
	return nil
}

// subjectWord returns the word that precedes the kind, such as net, link or node.
func (k Kind) subjectWord() string {
	switch {
	case k.IsForApplications():
		return applicationKinds[k-firstApplicationKind].subject
	case k == Partition:
		return "net"
	case k == Reset:
		return "conn"
	case k.OnLink():
		return "link"
	}
	return "node"
}

// lineParser holds the remaining words of a line and the first error.
type lineParser struct {
	rest []string
	err  error
}

// fail keeps the first error.
func (w *lineParser) fail(format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf(format, args...)
	}
}

// next removes the next word and returns it. At the end of the line it fails.
func (w *lineParser) next() string {
	if len(w.rest) == 0 {
		w.fail("unexpected end of the line")
		return ""
	}
	first := w.rest[0]
	w.rest = w.rest[1:]
	return first
}

// oneOf reads a word that must be one of allowed.
func (w *lineParser) oneOf(allowed ...string) string {
	s := w.next()
	for _, a := range allowed {
		if s == a {
			return s
		}
	}
	w.fail("%q: expected one of %q", s, allowed)
	return s
}

func (w *lineParser) number(bits int) uint64 {
	n, err := strconv.ParseUint(w.next(), 10, bits)
	if err != nil {
		w.fail("%w", err)
	}
	return n
}

func (w *lineParser) duration() time.Duration {
	d, err := time.ParseDuration(w.next())
	if err != nil {
		w.fail("%w", err)
	}
	return d
}

// when parses the time or operation of a fault.
func (w *lineParser) when(f *Fault) {
	if w.oneOf("at", "from") == "from" {
		f.At = w.duration()
		w.oneOf("to")
		f.Until = w.duration()
	} else if w.skip("op") {
		f.ByOp, f.Op = true, w.number(64)
		return
	} else {
		f.At = w.duration()
	}
	if w.skip("on") {
		f.Trigger = w.next()
	}
}

// skip removes the next word if it is the given one, and reports whether it was.
func (w *lineParser) skip(word string) bool {
	if len(w.rest) == 0 || w.rest[0] != word {
		return false
	}
	w.next()
	return true
}

// kind parses the kind of a fault.
func (w *lineParser) kind() Kind {
	s := w.next()
	for k, name := range kindNames {
		if s == name {
			return Kind(k)
		}
	}
	for i, words := range applicationKinds {
		if s == words.name {
			return firstApplicationKind + Kind(i)
		}
	}
	w.fail("%q is not a kind of fault", s)
	return kinds
}

// argument parses the parameters that the kind of the fault needs.
func (w *lineParser) argument(f *Fault) {
	switch {
	case f.Kind == Partition:
		f.Groups = w.groups()
	case f.Kind == FailRequest:
		f.Error = w.next()
	case f.Kind == Stall:
		f.Change = Change(w.indexOf(changeNames[:]))
	case f.Kind.HasBit(), f.Kind.IsLimit(), f.Kind.OnDir():
		f.Bit = w.number(64)
	case f.Kind.HasDelay():
		f.Delay = w.duration()
	}
	if f.Kind.DamagesFiles() {
		w.damage(f)
	}
}
