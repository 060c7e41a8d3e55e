package transcript

import (
	"fmt"
	"regexp"
	"strings"

	"odradek/cmd/odradek/internal/java"
)

// Result is what a command has printed, and its exit code.
type Result struct {
	Stdout, Stderr string
	Code           int
}

// String returns the result in the format of the file.
func (r Result) String() string {
	text := quote(">", r.Stdout) + quote("!", r.Stderr)
	if r.Stdout != "" && !strings.HasSuffix(r.Stdout, "\n") {
		text += "no line feed at the end\n"
	}
	if r.Code != 0 {
		text += fmt.Sprintln("exit", r.Code)
	}
	return text
}

func quote(prefix, text string) (quoted string) {
	for line := range strings.Lines(text) {
		if line != "\n" {
			line = " " + strings.TrimSuffix(line, "\n") + "\n"
		}
		quoted += prefix + line
	}
	return quoted
}

var (
	stackTrace = regexp.MustCompile(
		`(?m)^(.*\n)??(?:Exception in thread "main" )?([a-z]+\.[\w.]+.*\n)\tat .*\n(?:(?:\t|Caused by: ).*\n)*\n?`)
	logLine       = regexp.MustCompile(`(?m)^(\[\d{4}-|The consumer rebalance protocol ).*\n`)
	argparseError = regexp.MustCompile(`(?s)^(?:usage:|Option ).*?\n[\w.-]+:\s+(error:.*?)\s*(?:Did you mean.*)?$`)
	helpTable     = regexp.MustCompile(`(?ms)^Option[^\n]*  Description.*`)
)

// withoutDetails removes what is not the same by design: stack traces, log lines and help texts.
func (r Result) withoutDetails() Result {
	r.Stdout, r.Stderr = withoutStackTraces(r.Stdout), withoutStackTraces(logLine.ReplaceAllString(r.Stderr, ""))
	if m := argparseError.FindStringSubmatch(r.Stderr); m != nil { // argparse4j wraps and justifies the message
		r.Stderr = strings.Join(strings.Fields(strings.NewReplacer("-\n", "-", "/\n", "/").Replace(m[1])), " ") +
			"\n(help)\n"
	}
	r.Stderr = helpTable.ReplaceAllString(r.Stderr, "(help)\n")
	return r
}

// withoutStackTraces keeps the message of an exception, unless the line before it has that already.
func withoutStackTraces(text string) string {
	return stackTrace.ReplaceAllStringFunc(text, func(trace string) string {
		m := stackTrace.FindStringSubmatch(trace)
		before, exception := m[1], m[2]
		switch _, message, _ := strings.Cut(exception, ": "); {
		case strings.HasSuffix(before, message):
			return before
		case strings.HasPrefix(exception, java.ErrorsPackage):
			return before + exception
		default:
			return before + message
		}
	})
}
