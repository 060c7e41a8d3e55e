//go:build interop

package interop

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

func itoa(n int) string { return strconv.Itoa(n) }

// systemCall is a system call in a trace of strace. begin and end are line numbers: calls of
// different threads overlap, and then one call has two lines.
//
//	1 fdatasync(3</d/a-0/0.log> <unfinished ...>
//	1 <... fdatasync resumed>) = 0
type systemCall struct {
	name, args string
	result     string
	begin, end int
}

var (
	wholeCall = regexp.MustCompile(`^(\d+) +(\w+)\((.*)\) += +(.*)$`)
	beginning = regexp.MustCompile(`^(\d+) +(\w+)\((.*) <unfinished \.\.\.>$`)
	ending    = regexp.MustCompile(`^(\d+) +<\.\.\. (\w+) resumed>(.*)\) += +(.*)$`)
)

// parseTrace returns the completed system calls of a trace.
func parseTrace(trace string) (all []systemCall) {
	open := map[string]systemCall{}
	for at, line := range strings.Split(trace, "\n") {
		if m := beginning.FindStringSubmatch(line); m != nil {
			open[m[1]] = systemCall{name: m[2], args: m[3], begin: at}
		} else if m := ending.FindStringSubmatch(line); m != nil {
			c := open[m[1]]
			c.args, c.result, c.end = c.args+m[3], m[4], at
			all = append(all, c)
		} else if m := wholeCall.FindStringSubmatch(line); m != nil {
			all = append(all, systemCall{m[2], m[3], m[4], at, at})
		}
	}
	return all
}

// syncChecker computes from a trace which bytes of logs and journals were durable at each response.
type syncChecker struct {
	reply   *regexp.Regexp // matches the socket of a client, in the format of strace -yy
	steps   []step
	writes  []write        // those that are not durable yet
	created map[string]int // files whose directory entry is not synced, with the line at which they were created
	durable string         // in the notation of strace
	replies []tracedReply
}

// tracedReply is a response to a client, and what was durable when it began. Both are in the notation of strace.
type tracedReply struct {
	line           int
	bytes, durable string
}

// write is a write to a log or journal. A sync that begins after end covers it.
type write struct {
	path     string
	end      int
	bytes    string // in the notation of strace
	isSynced bool
}

// step is an action to take at a line of the trace.
type step struct {
	at int
	do func()
}

// descriptorPath matches a file descriptor with its path, as strace -y prints it.
var descriptorPath = regexp.MustCompile(`^\d+<([^>]*)>`)

// pathOf returns the path of a file descriptor, in the notation of strace -y.
func pathOf(text string) string {
	m := descriptorPath.FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	if path, err := strconv.Unquote(`"` + m[1] + `"`); err == nil { // strace -xx
		return path
	}
	return m[1]
}

var quotedBytes = regexp.MustCompile(`"([^"]*)"`)

// bytesOf returns the bytes that a call writes, in the notation of strace -xx.
func bytesOf(args string) string {
	text := ""
	for _, m := range quotedBytes.FindAllStringSubmatch(args, -1) {
		text += m[1]
	}
	return text
}

// durableAtReplies returns the responses to the clients of addr.
func durableAtReplies(addr, trace string) []tracedReply {
	o := syncChecker{
		reply:   regexp.MustCompile(`^\d+<TCP:\[` + regexp.QuoteMeta(addr) + `->`),
		created: map[string]int{},
	}
	for _, c := range parseTrace(trace) {
		o.schedule(c)
	}
	slices.SortStableFunc(o.steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	for _, s := range o.steps {
		s.do()
	}
	return o.replies
}

func (o *syncChecker) at(at int, do func()) { o.steps = append(o.steps, step{at, do}) }

// schedule registers the effects of a call: a write counts from its end, a sync covers writes
// that ended before it started, and a response counts when it begins.
func (o *syncChecker) schedule(c systemCall) {
	if strings.HasPrefix(c.result, "-1") {
		return
	}
	path := pathOf(c.args)
	switch c.name {
	case "openat":
		if strings.Contains(c.args, "O_CREAT") {
			o.at(c.end, func() { o.created[pathOf(c.result)] = c.end })
		}
	case "pwrite64", "pwritev", "pwritev2":
		if strings.HasSuffix(path, ".log") || strings.HasPrefix(filepath.Base(path), "odradek-journal-") {
			o.at(c.end, func() { o.writes = append(o.writes, write{path: path, end: c.end, bytes: bytesOf(c.args)}) })
		}
	case "fdatasync", "fsync":
		o.at(c.end, func() { o.sync(path, c.begin) })
	default:
		if o.reply.MatchString(c.args) {
			o.at(c.begin, func() {
				o.replies = append(o.replies, tracedReply{c.begin + 1, bytesOf(c.args), o.durable})
			})
		}
	}
}

// sync applies the sync of a file or directory. A write is durable when its file and the file's entry are synced.
func (o *syncChecker) sync(path string, begin int) {
	maps.DeleteFunc(o.created, func(file string, at int) bool { return filepath.Dir(file) == path && at < begin })
	var pending []write
	for _, w := range o.writes {
		w.isSynced = w.isSynced || (w.path == path && w.end < begin)
		_, isNew := o.created[w.path]
		if w.isSynced && !isNew {
			o.durable += w.bytes + " "
		} else {
			pending = append(pending, w)
		}
	}
	o.writes = pending
}
