package tools

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"

	"golang.org/x/sys/unix"

	"odradek/cmd/odradek/internal/console"
)

func newLineReader(c *call) (*console.LineReader, error) {
	all, fileErr := c.properties("reader-config", "reader-property")
	lines, err := console.NewLineReader(interruptible(c.ctx, c.Stdin), nil)
	console.Properties(all).ApplyLikeKafka(lines.Settings())
	marker, hasMarker := all["null.marker"]
	lines.EmptyIsNull = hasMarker && marker == ""
	return lines, cmp.Or(fileErr, err, checkSeparators(lines.Settings()))
}

func checkSeparators(settings map[string]any) error {
	differs := func(key string, others ...string) error {
		return untilError(others, func(other string) error {
			return failIf(*settings[key].(*string) == *settings[other].(*string),
				"%s and %s may not be equal", key, other)
		})
	}
	return cmp.Or(
		differs("headers.delimiter", "headers.separator", "headers.key.separator"),
		differs("headers.separator", "headers.key.separator"),
		differs("null.marker", "key.separator", "headers.separator", "headers.delimiter", "headers.key.separator"),
	)
}

// lineError returns Kafka's text for a missing separator, and other errors unchanged.
func lineError(err error) error {
	switch e, ok := errors.AsType[*console.SeparatorError](err); {
	case !ok:
		return err
	case e.Name == "header key separator":
		return failf("No %s found in pair '%s' on line number %d", e.Name, e.Text, e.Line)
	default:
		return failf("No %s found on line number %d: '%s'", e.Name, e.Line, e.Text)
	}
}

// interruptible returns a reader that fails when ctx is done, even if a read from in is blocked.
func interruptible(ctx context.Context, in io.Reader) io.Reader {
	r, w := io.Pipe()
	context.AfterFunc(ctx, func() { w.CloseWithError(ctx.Err()) })
	go func() {
		_, err := io.Copy(w, in)
		w.CloseWithError(err)
	}()
	return r
}

func isTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	if !ok {
		return false
	}
	_, err := unix.IoctlGetWinsize(int(file.Fd()), unix.TIOCGWINSZ)
	return err == nil
}
