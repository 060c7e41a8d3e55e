package tools

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

// failure is an error with the text that Kafka's tool prints.
type failure string

func (f failure) Error() string { return string(f) }

func failf(format string, args ...any) error { return failure(fmt.Sprintf(format, args...)) }

// failIf returns a failure if the condition holds. cmp.Or selects the first of several.
func failIf(condition bool, format string, args ...any) error {
	if condition {
		return failf(format, args...)
	}
	return nil
}

// usageIf is failIf for errors that are printed together with the help.
func usageIf(condition bool, format string, args ...any) error {
	if condition {
		return options.Usagef(format, args...)
	}
	return nil
}

// errReported ends a tool that has printed its failure already.
var errReported = errors.New("failure was reported")

func isType[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// ignore returns nil if err is one of the expected errors, and otherwise err.
func ignore(err error, expected ...error) error {
	if slices.ContainsFunc(expected, func(e error) bool { return errors.Is(err, e) }) {
		return nil
	}
	return err
}

// finish reports the result of a tool, and returns the exit code.
func (c *call) finish(err error) int {
	switch {
	case ignore(err, context.Canceled) == nil:
		return 0
	case errors.Is(err, errReported):
		return 1
	case c.tool.report == nil || isType[options.UsageError](err):
		return c.fail(err)
	}
	return c.tool.report(c, java.Convert(err))
}

// fail prints an error on standard error, and returns the exit code.
func (c *call) fail(err error) int {
	switch {
	case !isType[options.UsageError](err):
		c.notef("%v", java.Convert(err))
	case c.tool.usageFormat != "":
		c.notef(c.tool.usageFormat, err)
	case c.tool.Syntax == options.JOpt:
		c.write(c.Stderr, err.Error()+"\n"+c.Command.Help(options.JOpt))
	default:
		c.notef("%s%s: error: %v", c.Command.Help(options.Argparse), c.tool.Name, err)
	}
	return 1
}

// reportAndLog returns a report function that prints the message on standard output, and logs the exception.
func reportAndLog(prefix string) func(*call, error) int {
	return func(c *call, err error) int {
		if isType[*fs.PathError](err) {
			return c.fail(err)
		}
		c.println(prefix + java.Message(err))
		c.logf("ERROR", "%v", err)
		return 1
	}
}
